/** One part of the cluster's settings anew, the rest as it was read. */
import type { Declared } from "../../api/changes";
import type { Objects } from "../../api/objects";

export function settingsWith(
  existing: Objects["settings"] | undefined,
  change: Record<string, unknown>,
): Declared {
  return {
    kind: "settings",
    name: "default",
    ...(existing ? { labels: existing.labels, if_match: existing.revision } : {}),
    spec: { ...existing?.spec, ...change },
  };
}

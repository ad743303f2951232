/** The names of monitors and machines by the `instance` of their series, which most queries keep while they drop `host`. */
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import type { InstanceNames } from "../parts/chart/names";
import { get } from "./http";
import { type Sample, valuesAt } from "./values";

/** The `host` of a probe is the machine that it is sent from. The cluster's own programs go by their node. */
const NAMED = 'group by (instance, host, node) (up{host!="",via=""} or up{node!="",component!=""})';
const MINUTE_MS = 60_000;
const NONE: InstanceNames = new Map();

/** An address that has different names in different projects gets none. */
function namesOf({ samples }: { samples: readonly Sample[] }): InstanceNames {
  const names = new Map<string, string>();
  for (const { instance = "", host, node = instance } of samples.map(({ labels }) => labels)) {
    const name = host ?? node;
    names.set(instance, (names.get(instance) ?? name) === name ? name : instance);
  }
  return names;
}

/** Empty until they are known: addresses are shown meanwhile. */
export function useInstanceNames(enabled = true): InstanceNames {
  const seldom = { staleTime: MINUTE_MS, refetchInterval: 5 * MINUTE_MS };
  const { data } = useQuery({ ...valuesAt(NAMED, {}), ...seldom, enabled, select: namesOf });
  const { data: titled } = useQuery({
    queryKey: ["targets", "titles"],
    queryFn: ({ signal }) => get("/api/v1/monitor-titles", { signal }),
    ...seldom,
    enabled,
  });
  const names = useMemo(
    () => new Map([...(data ?? []), ...Object.entries(titled?.titles ?? {})]),
    [data, titled],
  );
  return enabled && names.size > 0 ? names : NONE;
}

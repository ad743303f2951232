/** The matchers with which the form of a silence starts for some monitors. */
import type { Monitor } from "../../api/monitors";
import { writeMatcher } from "../../parts/matchers";

const identity = ["project", "job", "instance", "exporter", "via"];
/** The form's address takes no longer text. */
const MAX_LENGTH = 8000;

const escapeRegex = (text: string) => text.replace(/[\\.*+?^${}()|[\]]/g, "\\$&");

/** One matcher a line; `undefined` if there are too many monitors for one silence. */
export function silenceMatchers(monitors: readonly Pick<Monitor, "labels">[]): string | undefined {
  const lines = identity.flatMap((name) => {
    const values = [...new Set(monitors.map(({ labels }) => labels[name] ?? ""))];
    const [value = ""] = values;
    if (values.length > 1)
      return [writeMatcher({ name, op: "=~", value: values.map(escapeRegex).join("|") })];
    return value === "" ? [] : [writeMatcher({ name, op: "=", value })];
  });
  const text = lines.join("\n");
  return text.length > MAX_LENGTH ? undefined : text;
}

/** The names of lines. */

type Labels = Record<string, string>;

/** Names of machines by their `instance`. */
export type InstanceNames = ReadonlyMap<string, string>;

/** With the machine's name as `instance`, unless several addresses among them would get the same one. */
export function withNames(sets: readonly Labels[], names: InstanceNames): Labels[] {
  const uses = new Map<string | undefined, number>();
  for (const instance of new Set(sets.map(({ instance = "" }) => instance))) {
    const name = names.get(instance) ?? instance;
    uses.set(name, (uses.get(name) ?? 0) + 1);
  }
  return sets.map((labels) => {
    const name = names.get(labels.instance ?? "");
    return name !== undefined && uses.get(name) === 1 ? { ...labels, instance: name } : labels;
  });
}

/** Short names that distinguish the series: the metric if there are several, then labels. */
export function namesOf(sets: readonly Labels[]): string[] {
  const metrics = new Set(sets.map((labels) => labels.__name__ ?? ""));
  const names = byLabels(sets);
  return sets.map(({ __name__ = "", ...rest }, at) => {
    const labels = names[at] ?? "";
    if (metrics.size < 2) return labels || __name__ || allPairs(rest) || "{}";
    // If every series has a different metric, that is enough.
    const parts = metrics.size === sets.length ? [__name__ || labels] : [__name__, labels];
    return parts.filter(Boolean).join(" ") || "{}";
  });
}

/** Empty for one that has none of the labels that differ. */
function byLabels(sets: readonly Labels[]): string[] {
  const [first = {}] = sets;
  const keys = [...new Set(sets.flatMap((labels) => Object.keys(labels)))].filter(
    (key) => key !== "__name__",
  );
  const differing = keys.filter((key) => sets.some((labels) => labels[key] !== first[key]));
  // One label is enough where no two series share its value.
  const unique = ["instance", ...differing].find(
    (key) => new Set(sets.map((labels) => labels[key])).size === sets.length,
  );
  if (unique !== undefined && differing.includes(unique))
    return sets.map((labels) => pair(unique, labels[unique] ?? ""));
  return sets.map((labels) => {
    const used = differing.length > 0 ? differing : keys.filter((key) => ["instance", "job"].includes(key));
    const others = used.filter((key) => key !== "instance" && labels[key] !== labels.instance);
    const shown = used.some((key) => !others.includes(key)) ? ["instance", ...others] : others;
    return shown.flatMap((key) => (labels[key] ? [pair(key, labels[key])] : [])).join(" ");
  });
}

const allPairs = (labels: Labels) =>
  Object.entries(labels)
    .map(([key, value]) => pair(key, value))
    .join(" ");

/** An instance needs no `instance=` prefix. */
const pair = (key: string, value: string) => (key === "instance" ? value : `${key}=${value}`);

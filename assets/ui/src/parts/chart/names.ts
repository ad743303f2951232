/** The names of lines. */

/** What tells series apart, as a short name: the metric where there are several, then labels. */
export function namesOf(sets: readonly Record<string, string>[]): string[] {
  const metrics = new Set(sets.map((labels) => labels.__name__ ?? ""));
  const names = byLabels(sets);
  return sets.map(({ __name__ = "" }, at) => {
    const labels = names[at] ?? "";
    if (metrics.size < 2) return labels || __name__ || "{}";
    // Each its own: that is name enough.
    const parts = metrics.size === sets.length ? [__name__ || labels] : [__name__, labels];
    return parts.filter(Boolean).join(" ") || "{}";
  });
}

/** Empty for one that has none of the labels that differ. */
function byLabels(sets: readonly Record<string, string>[]): string[] {
  const [first = {}] = sets;
  const keys = [...new Set(sets.flatMap((labels) => Object.keys(labels)))].filter(
    (key) => key !== "__name__",
  );
  const telling = keys.filter((key) => sets.some((labels) => labels[key] !== first[key]));
  // One label is enough where no two series share its value.
  const one = ["instance", ...telling].find(
    (key) => new Set(sets.map((labels) => labels[key])).size === sets.length,
  );
  if (one !== undefined && telling.includes(one)) return sets.map((labels) => `${one}=${labels[one] ?? ""}`);
  return sets.map((labels) => {
    const used = telling.length > 0 ? telling : keys.filter((key) => ["instance", "job"].includes(key));
    return used.flatMap((key) => (labels[key] ? [`${key}=${labels[key]}`] : [])).join(" ");
  });
}

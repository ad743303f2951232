/** Suggested queries, for a chosen metric and for an empty page. */
import type { Scope } from "../../api/queries";
import type { Metric } from "../../api/types";
import { scopeMatchers } from "../../parts/matchers";

/** The usual query for the metric's type, within the portal's scope. */
export function queryOf({ name, type }: Pick<Metric, "name" | "type">, scope: Scope): string {
  const matchers = scopeMatchers(scope);
  const of = (metric: string) => (matchers.length === 0 ? metric : `${metric}{${matchers.join(",")}}`);
  if (type === "counter" || /_(total|sum|count)$/.test(name)) return `rate(${of(name)}[5m])`;
  const buckets = name.endsWith("_bucket") ? name : `${name}_bucket`;
  if (type === "histogram" || buckets === name)
    return `histogram_quantile(0.95, sum by (le) (rate(${of(buckets)}[5m])))`;
  return of(name);
}

/** Keys below `explore.example`, with their expressions. */
export const examples = [
  ["down", "up == 0"],
  ["cpu", '1 - avg by (instance) (rate(node_cpu_seconds_total{mode="idle"}[5m]))'],
  ["memory", "node_memory_MemAvailable_bytes"],
  ["firing", 'count by (alertname) (ALERTS{alertstate="firing"})'],
] as const;

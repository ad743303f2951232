/** A graph for any metric, with type and unit inferred from Prometheus' naming conventions. */
import type { Unit } from "../chart/unit";
import type { Offer } from "./offer";

const counter = /_(total|count|sum)$/;
/** Metrics about the exporter itself, or that measure nothing. */
const aside =
  /^(go|process|promhttp|scrape|python|net_conntrack|prometheus_sd|up$|watchkeep:|watchkeep_check_(up|state|text)$|ALERTS)|_(info|created|bucket|timestamp_seconds)$/;
/** What people look for first, the strongest words first. */
const telling = [
  /(^|_)(requests?|queries|messages|jobs|orders|events)_/,
  /(error|fail|drop|reject)/,
  /(latency|duration|_seconds)/,
  /(connections?|sessions?|clients|queue|backlog|lag)/,
  /(usage|used|utili[sz]ation|load|temperature|power|size|free)/,
];

/** A metric's unit as drawn; with `rate`, per second. */
export function unitOf(name: string, rate = counter.test(name)): Unit {
  const base = name.replace(counter, "");
  if (base.endsWith("_bytes")) return rate ? "bytes/s" : "bytes";
  if (/_(seconds|cpu_time)$/.test(base)) return rate ? "ratio" : "seconds";
  if (base.endsWith("_ratio")) return "ratio";
  if (base.endsWith("_celsius")) return "celsius";
  return rate ? "per_second" : "number";
}

/** Gauges are drawn as they are, counters as rates. */
export function offerOfMetric(name: string, names: readonly string[]): Offer {
  const stem = name.replace(/_(sum|count|bucket)$/, "");
  const timed = stem !== name && names.includes(`${stem}_sum`) && names.includes(`${stem}_count`);
  if (timed) {
    return {
      title: { metric: stem },
      unit: unitOf(stem),
      needs: [name],
      // The average of what a histogram or summary saw.
      curves: ({ rate }) => [{ expr: `${rate(`${stem}_sum`)} / ${rate(`${stem}_count`)}` }],
    };
  }
  return {
    title: { metric: name },
    unit: unitOf(name),
    needs: [name],
    curves: ({ of, rate }) => [{ expr: counter.test(name) ? rate(name) : of(name) }],
  };
}

/** The most informative metrics of an unknown exporter. */
export function mostTelling(names: readonly string[], most: number): string[] {
  const rank = (name: string) => {
    const at = telling.findIndex((pattern) => pattern.test(name));
    return (at < 0 ? telling.length : at) * 100 + name.length;
  };
  const stems = new Set<string>();
  return names
    .filter((name) => !aside.test(name))
    .sort((a, b) => rank(a) - rank(b) || a.localeCompare(b))
    .filter((name) => {
      // `_sum` and `_count` make one graph.
      const stem = name.replace(/_(sum|count)$/, "");
      return !stems.has(stem) && stems.add(stem);
    })
    .slice(0, most);
}

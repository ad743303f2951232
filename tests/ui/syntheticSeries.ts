/**
 * Series that nobody measured: all that the queries of some dashboards ask for, so that they have something
 * to draw. They are one world: a label has the same value wherever no query wants another one, and metrics
 * that meet in a query have the same labels. Otherwise what is joined would not fit together.
 */
import { ALTERNATIVES, type Json, type Question, questionsOf, type Selected, valuesOf } from "./dashboardQueries";

/** First among choices, also before real addresses, so that dashboards choose it. Some cut it at the colon. */
const USUAL = "0th:80";
const MOST = "+Inf";
const BOUNDS = ["0.1", "1.0", MOST];

/** One line of an exporter, as it is after so many seconds. */
export type World = readonly ((seconds: number) => string)[];

export function worldOf(dashboards: readonly Json[]): World {
  const questions = dashboards.flatMap((dashboard) => questionsOf(dashboard, USUAL));
  const labels = labelsOf(questions);
  const metrics = new Map<string, Selected[]>();
  for (const each of questions.flatMap(({ selected }) => selected))
    metrics.set(each.metric, [...(metrics.get(each.metric) ?? []), each]);
  return [...metrics].flatMap(([metric, asked], at) =>
    seriesOf(metric, asked, [...(labels.get(metric) ?? [])].sort(), at),
  );
}

/** What an exporter of it answers. */
export const exposition = (world: World, seconds: number) =>
  world.map((line) => `${line(seconds)}\n`).join("");

/** By metric. Those that are in one question share theirs, also with those that they meet in another one. */
function labelsOf(questions: readonly Question[]): ReadonlyMap<string, ReadonlySet<string>> {
  const known = new Map<string, Set<string>>();
  for (const { selected, labels } of questions) {
    const metrics = selected.map(({ metric }) => metric);
    const sets = new Set(metrics.flatMap((metric) => known.get(metric) ?? []));
    const all = new Set([...labels, ...[...sets].flatMap((set) => [...set])]);
    for (const metric of metrics) known.set(metric, all);
    for (const [metric, set] of known) if (sets.has(set)) known.set(metric, all);
  }
  return known;
}

function seriesOf(metric: string, asked: readonly Selected[], labels: readonly string[], at: number): World {
  const hasBuckets = metric.endsWith("_bucket") || asked.some(({ hasBuckets }) => hasBuckets);
  const grows = /_(total|sum|count)$/.test(metric) || asked.some(({ grows }) => grows);
  const passes = asked.find(({ passes }) => passes !== undefined)?.passes;
  // No two alike: a difference or a share that is nothing would be filtered out.
  const size = passes ?? 1 + ((at * 0.618) % 1);
  const sets = new Set(
    asked.flatMap(({ matchers }) => ALTERNATIVES.map((pick) => pairsOf(labels, matchers, pick))),
  );
  const bounds = hasBuckets ? boundsOf(asked) : [];
  return [...sets].flatMap((pairs) => {
    if (!hasBuckets) return [(seconds: number) => `${metric}{${pairs}} ${grows ? size * seconds : size}`];
    return bounds.map((le, rank) => {
      const all = [pairs, `le="${le}"`].filter(Boolean).join(",");
      return (seconds: number) => `${metric}{${all}} ${seconds * (rank + 1)}`;
    });
  });
}

function pairsOf(labels: readonly string[], matchers: Selected["matchers"], pick: number): string {
  const pairs = labels.flatMap((label) => {
    const values = label === "le" ? [] : valuesOf(label, matchers, USUAL);
    const value = values[pick % values.length] ?? "";
    return value === "" ? [] : [`${label}=${JSON.stringify(value)}`];
  });
  return pairs.join(",");
}

/** Buckets that are asked for by name are there, too. */
function boundsOf(asked: readonly Selected[]): string[] {
  const named = asked
    .flatMap(({ matchers }) => valuesOf("le", matchers, MOST))
    .filter((le) => le !== "" && !Number.isNaN(sizeOf(le)));
  const all = new Map([...BOUNDS, ...named].map((le) => [sizeOf(le), le]));
  return [...all].sort(([a], [b]) => a - b).map(([, le]) => le);
}

const sizeOf = (le: string) => (le === MOST ? Number.POSITIVE_INFINITY : Number(le));

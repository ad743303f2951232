/**
 * The simple form of a condition: "when the average of node_load1 per instance is above 5".
 * Written as PromQL in exactly one way, and read back from PromQL of that shape only; anything
 * else keeps its text and stays with the editor.
 */
import { NUMBER, type Operator, splitGuarded, splitThreshold } from "../../parts/threshold";

export const manners = ["each", "avg", "max", "min", "sum", "count"] as const;
export type Manner = (typeof manners)[number];
/** How the metric is read: its value, its rate per second, or its increase. */
export const views = [
  "value",
  "rate",
  "increase",
  "avg_over_time",
  "max_over_time",
  "min_over_time",
] as const;
export type View = (typeof views)[number];

export interface Sentence {
  how: Manner;
  metric: string;
  /** Matchers without braces: `job="node", mode!="idle"`. */
  filter: string;
  view: View;
  /** A Prometheus duration; ignored for `value`. */
  window: string;
  /** The labels to group by; only with an aggregation. */
  per: string[];
  op: Operator;
  /** As typed: a number. */
  threshold: string;
}

export const emptySentence: Sentence = {
  how: "each",
  metric: "",
  filter: "",
  view: "value",
  window: "5m",
  per: [],
  op: ">",
  threshold: "",
};

const isNumber = new RegExp(`^${NUMBER}$`);

/** The expression it stands for; without the comparison while there is no number, empty without a metric. */
export function promqlOf(sentence: Sentence): string {
  const { how, metric, filter, view, window, per, op, threshold } = sentence;
  if (metric === "") return "";
  const selector = filter.trim() === "" ? metric : `${metric}{${filter.trim()}}`;
  const seen = view === "value" ? selector : `${view}(${selector}[${window}])`;
  const by = per.length > 0 ? ` by (${per.join(", ")})` : "";
  const left = how === "each" ? seen : `${how}${by} (${seen})`;
  return isNumber.test(threshold.trim()) ? `${left} ${op} ${threshold.trim()}` : left;
}

/** Why an expression cannot be shown as a sentence. */
export type Unread = "compare" | "several";

/** The sentence an expression was made from, or could have been. */
export function sentenceOf(expr: string): Sentence | Unread {
  const split = splitThreshold(expr);
  if (split === undefined) return "compare";
  const { op, threshold } = split;
  const aggregate = /^(avg|max|min|sum|count)(?:\s+by\s*\(([^()]*)\))?\s*\(([\s\S]*)\)$/.exec(
    split.left.trim(),
  );
  const inner = aggregate ? (aggregate[3] ?? "") : split.left;
  const view = /^(rate|increase|avg_over_time|max_over_time|min_over_time)\(([\s\S]*)\[([0-9a-z]+)\]\)$/.exec(
    inner.trim(),
  );
  const selector = (view ? (view[2] ?? "") : inner).trim();
  const found = /^([a-zA-Z_:][a-zA-Z0-9_:]*)\s*(?:\{((?:[^{}"]|"(?:[^"\\]|\\.)*")*)\})?$/.exec(selector);
  if (found === null) return "several";
  const per = (aggregate?.[2] ?? "").split(",").map((label) => label.trim());
  return {
    how: (aggregate?.[1] ?? "each") as Manner,
    metric: found[1] ?? "",
    filter: (found[2] ?? "").trim(),
    view: (view?.[1] ?? "value") as View,
    window: view?.[3] ?? emptySentence.window,
    per: per.filter((label) => label !== ""),
    op,
    threshold,
  };
}

/** A sentence whose number is still missing. */
export function isPart(expr: string): boolean {
  return splitThreshold(expr) === undefined && typeof sentenceOf(`${expr} > 0`) === "object";
}

/** The same condition with another number; unchanged where there is none. */
export function withThreshold(expr: string, threshold: number): string {
  const split = splitGuarded(expr);
  return split === undefined ? expr : `${split.left} ${split.op} ${shortNumber(threshold)}${split.guard}`;
}

/** Four significant digits: the precision of dragging a line. */
export function shortNumber(value: number): string {
  return String(Number(value.toPrecision(4)));
}

/** A template's expression for the series of one monitor. Its sums keep `instance`, so that its alerts are that monitor's. */
export function narrowed(expr: string, metrics: readonly string[], filter: string): string {
  if (filter === "") return expr;
  const strings = String.raw`"(?:[^"\\]|\\.)*"`;
  const selectors = new RegExp(String.raw`${strings}|([\w:]+)(?:\{((?:${strings}|[^"}])*)\})?`, "g");
  return expr
    .replace(/\bby \(([^()]*)\)/g, (whole, labels: string) =>
      /\binstance\b/.test(labels) ? whole : `by (${labels}, instance)`,
    )
    .replace(selectors, (whole, name = "", own = "") =>
      metrics.includes(name) ? `${name}{${[own, filter].filter(Boolean).join(", ")}}` : whole,
    );
}

/** Whether a rule has had nothing to look at. One that tests for absence is meant to have none. */
export function findsNothing(expr: string, preview: { n_series: number } | undefined): boolean {
  return preview?.n_series === 0 && splitThreshold(expr) !== undefined && !/\babsent/.test(expr);
}

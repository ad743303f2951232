/** Where an alert comes from: its rule, its expression, its own series, the time to look at. */
import type { Alert, Labels, ObservedRule } from "../../api/types";
import { type TimeSearch, written } from "../../app/timeRange";

/** The expression in the link that Prometheus gives every alert (`…/graph?g0.expr=…`). */
export function exprOf(link: string): string | undefined {
  const query = link.split("?")[1];
  const expr = (query && new URLSearchParams(query).get("g0.expr")) || undefined;
  return expr && unwrapped(expr);
}

/** Strips the wrapper that adds project labels to a shared rule's alerts, which would hide the threshold. */
function unwrapped(expr: string): string {
  const inner = /^label_replace\(([\s\S]*), "\w+", "[^"]*", "project", "[^"]*\|"\)$/.exec(expr)?.[1];
  return inner === undefined ? expr : unwrapped(inner);
}

/** Among rules with the same name, picks by the alert's project and severity. */
export function ruleOf(alert: Alert, rules: readonly ObservedRule[]): ObservedRule | undefined {
  const points = ({ project, severity }: ObservedRule) =>
    Number(project === alert.project) * 2 + Number(severity === alert.severity);
  return rules
    .filter(({ rule, kind }) => rule === alert.name && kind === "alerting")
    .sort((a, b) => points(b) - points(a))[0];
}

/** Whether a series is the alert's own: none of its labels contradicts the alert. */
export function isOf(alert: Labels, series: Labels): boolean {
  return Object.entries(series).every(
    ([name, value]) => name === "__name__" || alert[name] === undefined || alert[name] === value,
  );
}

/** In seconds since the epoch. For a resolved alert, only its end and its timeline may be known. */
export function beganOf({ starts_at, timeline = [] }: Alert): number {
  const fired = timeline.findLast(({ what }) => what === "firing");
  return Math.min(...[starts_at, fired?.at ?? starts_at].map((at) => Date.parse(at))) / 1000;
}

const HOUR_S = 3_600;

/** From an hour before it began to an hour after it ended, or until now. */
export function aroundOf(began: number, ended: number | undefined): TimeSearch {
  const from = written(began - HOUR_S);
  return ended === undefined ? { from } : { from, to: written(Math.min(ended + HOUR_S, Date.now() / 1000)) };
}

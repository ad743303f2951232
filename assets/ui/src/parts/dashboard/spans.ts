/** A panel's time range and step, and the variables derived from them. */
import { stepOf } from "../../api/series";
import { type Interval, intervalOf, secondsOf, type TimeSearch } from "../../app/timeRange";
import { type Chosens, inText, single } from "./interpolate";
import { type Fields, fields, text } from "./json";
import type { Panel, Query } from "./panel";

/** The dashboard's initial range; `now/d` and the like are rounded to whole spans. */
export function timeOf(model: Fields): TimeSearch {
  const { from, to } = fields(model.time);
  const plain = (value: unknown) => {
    const [, back, day] = /^now(?:-(\w+))?(?:\/(\w))?$/.exec(text(value) ?? "") ?? [];
    if (back === undefined && day === undefined) return text(value);
    return `now-${back ?? `1${day === "w" ? "w" : "d"}`}`;
  };
  const end = text(to);
  return {
    from: plain(from) ?? "now-6h",
    to: end === undefined || /^now(\/\w)?$/.test(end) ? undefined : plain(end),
  };
}

/** Parses `1m`, `>10s` or `500ms` to seconds; `undefined` if invalid. */
export function lengthOf(written: string | undefined): number | undefined {
  const plain = written?.trim().replace(/^[><]/, "");
  const millis = /^(\d{1,9})ms$/.exec(plain ?? "");
  return millis ? Number(millis[1]) / 1000 : plain === undefined ? undefined : secondsOf(plain);
}

export const writtenLength = (seconds: number) =>
  Number.isInteger(seconds) ? `${seconds}s` : `${Math.round(seconds * 1000)}ms`;

/** A panel may override or shift the time range. */
export function panelTime({ last, back }: Pick<Panel, "last" | "back">, time: TimeSearch): TimeSearch {
  const [own, earlier] = [lengthOf(last?.replace(/^now-/, "")), lengthOf(back)];
  if (own === undefined && earlier === undefined) return time;
  const whole = intervalOf(time, 0);
  const length = own ?? whole.to - whole.from;
  const moves = time.to === undefined || time.to.startsWith("now");
  const end = whole.to - (earlier ?? 0);
  if (moves) return { from: ago(length - end), to: end === 0 ? undefined : ago(-end) };
  return { from: iso(end - length), to: iso(end) };
}

/** Uses the largest exact unit, since times in URLs have at most six digits. */
function ago(seconds: number): string {
  const whole = Math.round(seconds);
  const [size, unit] = (
    [
      [86_400, "d"],
      [3_600, "h"],
      [60, "m"],
    ] as const
  ).find(([size]) => whole % size === 0) ?? [1, "s"];
  return `now-${whole / size}${unit}`;
}

const iso = (seconds: number) => new Date(seconds * 1000).toISOString();

/** The time parameters of a panel's queries. */
export interface Clock extends Interval {
  /** Seconds between two points. */
  step: number;
  /** The scrape interval in seconds, or more if a query sets a minimum interval. */
  scrape: number;
}

/**
 * A query may ask for a coarser step than its panel. The step is never below the scrape interval unless the panel sets
 * a lower one.
 */
export function clockOf(
  panel: Pick<Panel, "interval" | "points">,
  query: Pick<Query, "interval">,
  span: Interval,
  scrape: number,
  chosens: Chosens,
): Clock {
  const least = (written: string | undefined) => lengthOf(written && inText(written, chosens));
  const own = least(query.interval) ?? 0;
  const coarse = panel.points ? (span.to - span.from) / Math.max(panel.points, 2) : 0;
  const step = stepOf(span, Math.max(1, least(panel.interval) ?? scrape, own, coarse));
  return { ...span, step, scrape: Math.max(scrape, own) };
}

/** `$__interval` and related variables. */
export function ofClock({ from, to, step, scrape }: Clock): Chosens {
  const rate = Math.max(step + scrape, 4 * scrape);
  const range = Math.round(to - from);
  const length = (name: string, seconds: number) => ({
    [name]: single(writtenLength(seconds)),
    [`${name}_ms`]: single(String(seconds * 1000)),
  });
  return {
    ...length("__interval", step),
    ...length("__rate_interval", rate),
    ...length("__range", range),
    __range_s: single(String(range)),
    // Aligned to the step; otherwise every refresh would be a different query.
    __from: single(String(Math.floor(from / step) * step * 1000)),
    __to: single(String(Math.floor(to / step) * step * 1000)),
  };
}

/** The span of time that a panel is about, the distance of its points, and what variables say of both. */
import { stepOf } from "../../api/series";
import { type Interval, intervalOf, secondsOf, type TimeSearch } from "../../app/timeRange";
import { type Chosens, inText, single } from "./interpolate";
import { type Fields, fields, text } from "./json";
import type { Panel, Query } from "./panel";

/** What the dashboard begins with: `now/d` and its like are rounded to whole spans here. */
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

/** Seconds of `1m`, `>10s` or `500ms`; `undefined` for what is no length. */
export function lengthOf(written: string | undefined): number | undefined {
  const plain = written?.trim().replace(/^[><]/, "");
  const millis = /^(\d{1,9})ms$/.exec(plain ?? "");
  return millis ? Number(millis[1]) / 1000 : plain === undefined ? undefined : secondsOf(plain);
}

export const writtenLength = (seconds: number) =>
  Number.isInteger(seconds) ? `${seconds}s` : `${Math.round(seconds * 1000)}ms`;

/** Of one panel: it may have a span of its own, or show another time. */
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

/** In the largest unit that says it exactly: addresses of time have six digits at most. */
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

/** What queries of a panel go by. */
export interface Clock extends Interval {
  /** Seconds between two points. */
  step: number;
  /** Seconds between two scrapes, or more where a query says that its series have fewer points. */
  scrape: number;
}

/**
 * A query may ask for coarser points than the panel. None are finer than what is scraped, unless the panel
 * says that its series are.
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

/** `$__interval` and its kin. */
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
    // They move on with the points: otherwise each look would be another question.
    __from: single(String(Math.floor(from / step) * step * 1000)),
    __to: single(String(Math.floor(to / step) * step * 1000)),
  };
}

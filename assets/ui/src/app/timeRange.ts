/**
 * The time range in the URL: `from` and `to`, each relative (`now-6h`) or an instant. Relative times move with the
 * clock; an instant means the same to everyone who gets the link.
 */
import type { Raw } from "./search";

export interface TimeSearch {
  from?: string | undefined;
  to?: string | undefined;
}

/** Seconds since the epoch. */
export interface Interval {
  from: number;
  to: number;
}

/** The preset ranges; the first is the default. */
export const usualRanges = ["1h", "15m", "6h", "1d", "7d", "30d"] as const;
export type UsualRange = (typeof usualRanges)[number];

const sizes: Record<string, number> = { s: 1, m: 60, h: 3_600, d: 86_400, w: 604_800, y: 31_536_000 };
/** A shorter range has no two points, and no retention covers a longer one. */
const SHORTEST_S = 30;
const LONGEST_S = 5 * 366 * 86_400;

/** Seconds of `15m` or `1d12h`. */
export function secondsOf(length: string): number | undefined {
  if (!/^(\d{1,6}[smhdwy])+$/.test(length)) return undefined;
  const parts = length.match(/\d+\D/g) ?? [];
  return parts.reduce((sum, part) => sum + Number(part.slice(0, -1)) * (sizes[part.slice(-1)] ?? 0), 0);
}

/** An instant in seconds; `undefined` if the text is invalid. */
function instant(text: string, now: number): number | undefined {
  if (text === "now") return now;
  if (text.startsWith("now-")) {
    const back = secondsOf(text.slice(4));
    return back === undefined ? undefined : now - back;
  }
  // Milliseconds, as links of Grafana have them.
  if (/^\d{12,14}$/.test(text)) return Number(text) / 1000;
  const at = /^\d{4}-\d\d-\d\dT/.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(at) ? undefined : at / 1000;
}

/** The range as of `now` (seconds); the last hour if the URL has no valid one. */
export function intervalOf(search: TimeSearch, now: number): Interval {
  const to = instant(search.to ?? "now", now);
  const from = instant(search.from ?? `now-${usualRanges[0]}`, now);
  if (from === undefined || to === undefined || !sane({ from, to })) return { from: now - 3_600, to: now };
  return { from, to };
}

const sane = ({ from, to }: Interval) => to - from >= SHORTEST_S && to - from <= LONGEST_S;

/** Search parameters. An invalid range is dropped entirely, and so is the default. */
export function timeSearch(raw: Raw): TimeSearch {
  const [from, to] = [raw.from, raw.to].map((value) =>
    typeof value === "string" && value ? value : undefined,
  );
  const now = Date.now() / 1000;
  const read = {
    from: instant(from ?? `now-${usualRanges[0]}`, now),
    to: instant(to ?? "now", now),
  };
  if (read.from === undefined || read.to === undefined || !sane(read as Interval)) return {};
  if ((to ?? "now") !== "now") return { from: from ?? `now-${usualRanges[0]}`, to };
  return from === undefined || from === `now-${usualRanges[0]}` ? {} : { from };
}

/** An instant in its URL form. */
export function written(seconds: number): string {
  return new Date(Math.round(seconds) * 1000).toISOString().replace(".000Z", "Z");
}

/** An absolute range, widened if it is too short to show anything, and ending no later than now. */
export function fixed({ from, to }: Interval, now: number): TimeSearch {
  const middle = (from + to) / 2;
  const half = Math.min(Math.max(to - from, 2 * SHORTEST_S), LONGEST_S) / 2;
  const end = Math.min(middle + half, now);
  return { from: written(end - 2 * half), to: written(end) };
}

/** The preset that a URL's range equals, if any. */
export function usualOf({ from, to }: TimeSearch): UsualRange | undefined {
  if (to !== undefined && to !== "now") return undefined;
  return usualRanges.find((range) => `now-${range}` === (from ?? `now-${usualRanges[0]}`));
}

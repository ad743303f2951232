/**
 * A span of time as it stands in the address: `from` and `to`, relative (`now-6h`) or an instant.
 * What is relative moves on; an instant means the same for whoever gets the link.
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

/** Offered; the first is what an address without a span means. */
export const usualRanges = ["1h", "15m", "6h", "1d", "7d", "30d"] as const;
export type UsualRange = (typeof usualRanges)[number];

const sizes: Record<string, number> = { s: 1, m: 60, h: 3_600, d: 86_400, w: 604_800, y: 31_536_000 };
/** Shorter ones have no two points, longer ones nobody keeps. */
const SHORTEST_S = 30;
const LONGEST_S = 5 * 366 * 86_400;

/** Seconds of `15m` or `1d12h`. */
export function secondsOf(length: string): number | undefined {
  if (!/^(\d{1,6}[smhdwy])+$/.test(length)) return undefined;
  const parts = length.match(/\d+\D/g) ?? [];
  return parts.reduce((sum, part) => sum + Number(part.slice(0, -1)) * (sizes[part.slice(-1)] ?? 0), 0);
}

/** An instant in seconds; `undefined` for what is none. */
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

/** As of `now` (seconds); the last hour where the address says nothing that can be read. */
export function intervalOf(search: TimeSearch, now: number): Interval {
  const to = instant(search.to ?? "now", now);
  const from = instant(search.from ?? `now-${usualRanges[0]}`, now);
  if (from === undefined || to === undefined || !sane({ from, to })) return { from: now - 3_600, to: now };
  return { from, to };
}

const sane = ({ from, to }: Interval) => to - from >= SHORTEST_S && to - from <= LONGEST_S;

/** Search parameters; a span that cannot be is dropped as a whole, and so is the usual one. */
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

/** An instant as it stands in the address. */
export function written(seconds: number): string {
  return new Date(Math.round(seconds) * 1000).toISOString().replace(".000Z", "Z");
}

/** A fixed span; widened where it is too short to show anything, ended where the future begins. */
export function fixed({ from, to }: Interval, now: number): TimeSearch {
  const middle = (from + to) / 2;
  const half = Math.min(Math.max(to - from, 2 * SHORTEST_S), LONGEST_S) / 2;
  const end = Math.min(middle + half, now);
  return { from: written(end - 2 * half), to: written(end) };
}

/** The usual range that an address means, if it means one. */
export function usualOf({ from, to }: TimeSearch): UsualRange | undefined {
  if (to !== undefined && to !== "now") return undefined;
  return usualRanges.find((range) => `now-${range}` === (from ?? `now-${usualRanges[0]}`));
}

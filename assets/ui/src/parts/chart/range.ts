/** From where to where an axis goes. */
import type { Interval } from "../../app/timeRange";
import { fromZero, type Unit } from "./unit";

/** Values that differ by a smaller share of their size are the same, save for how they were rounded. */
const SAME = 1e-10;
/** The difference of two numbers of this size is still finite. */
const LARGEST = Number.MAX_VALUE / 4;

/**
 * Whether an axis can span the two values. If they are too close, adding the tick step is lost to rounding and uPlot
 * makes ticks forever.
 */
export function isApart(from: number, to: number): boolean {
  const length = to - from;
  return Number.isFinite(length) && length > Math.max(Math.abs(from), Math.abs(to)) * SAME;
}

/** The range of the time axis. Points may be farther apart than the whole range: then one instant is centred. */
export const spanOf = ({ from, to }: Interval): [number, number] =>
  to > from ? [from, to] : [from - 30, from + 30];

/** Upper bounds for ratios: 100%, unless all values are small. */
const shares = [0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1];

/** Starts at zero if the unit asks for it or the values are near it. The threshold is always visible. */
export function rangeOf(
  low: number | null,
  high: number | null,
  threshold: number | undefined,
  unit: Unit,
): [number, number] {
  const values = [low, high, threshold]
    .filter((value): value is number => Number.isFinite(value ?? Number.NaN))
    .map((value) => Math.min(Math.max(value, -LARGEST), LARGEST));
  if (values.length === 0) return [0, 1];
  const [min, max] = [Math.min(...values), Math.max(...values)];
  const isShare = unit === "ratio" || (typeof unit === "object" && unit.isShare);
  const share = isShare && min >= 0 ? shares.find((top) => (max || 1) <= top * (1 + SAME)) : undefined;
  if (share !== undefined) return [0, share];
  const bottom = min >= 0 && (fromZero(unit) || min < max * 0.7) ? 0 : min;
  const room = (isApart(bottom, max) ? max - bottom : Math.abs(max) || 1) * 0.1;
  return [bottom === 0 ? 0 : bottom - room, max + room];
}

/** Heatmap data: counts per bucket over time, from a histogram or from plain series. */
import { type Drawn, numbers, timesOf } from "./drawn";
import type { Write } from "./units";

export interface Heat {
  /** Seconds since the epoch, one per column. */
  times: readonly number[];
  /** Names of the rows, from the bottom. */
  rows: readonly string[];
  /** By row, then column. */
  counts: readonly (readonly number[])[];
  most: number;
}

const ROWS = 16;

export function heatOf(drawn: Drawn, calculate: boolean): Heat {
  const series = drawn.sheets.flatMap((sheet) => {
    const times = timesOf(sheet)?.map((time) => Number(time) / 1000);
    return times === undefined ? [] : numbers(sheet).map((column) => ({ ...column, times }));
  });
  const [first] = series;
  if (first === undefined) return { times: [], rows: [], counts: [], most: 0 };
  const bounds = series.map(({ title, field }) => bound(field.labels?.le ?? title));
  const isHistogram = !calculate && bounds.every((le) => !Number.isNaN(le));
  const values = series.map(({ field }) =>
    field.values.map((value) => (typeof value === "number" && Number.isFinite(value) ? value : null)),
  );
  const { rows, counts } = isHistogram
    ? ofBuckets(bounds, values, first.config.write)
    : ofSizes(values, first.config.write);
  const most = counts.flat().reduce((most, count) => Math.max(most, count), 0);
  return { times: first.times, rows, counts, most };
}

const bound = (le: string) =>
  le === "+Inf" ? Number.POSITIVE_INFINITY : Number(le === "" ? Number.NaN : le);

type Rows = Pick<Heat, "rows" | "counts">;
type Series = readonly (readonly (number | null)[])[];

/** Buckets are cumulative, so a bucket's own count is the difference to the previous one. */
function ofBuckets(bounds: readonly number[], values: Series, write: Write): Rows {
  // Sums the buckets of several machines.
  const sums = new Map<number, number[]>();
  for (const [at, bound] of bounds.entries()) {
    const sum = sums.get(bound);
    const line = (values[at] ?? []).map((value, time) => (value ?? 0) + (sum?.[time] ?? 0));
    sums.set(bound, line);
  }
  const order = [...sums].sort(([a], [b]) => a - b);
  const isRising = order.every(([, line], place) => {
    const below = order[place - 1]?.[1];
    return line.every((value, time) => value >= (below?.[time] ?? 0) * (1 - 1e-9));
  });
  return {
    rows: order.map(([bound]) => (Number.isFinite(bound) ? write(bound) : "∞")),
    counts: order.map(([, line], place) => {
      const below = isRising ? order[place - 1]?.[1] : undefined;
      return line.map((value, time) => Math.max(value - (below?.[time] ?? 0), 0));
    }),
  };
}

function ofSizes(values: Series, write: Write): Rows {
  const known = values.flat().filter((value) => value !== null);
  const low = known.reduce((least, value) => Math.min(least, value), Number.POSITIVE_INFINITY);
  const high = known.reduce((most, value) => Math.max(most, value), Number.NEGATIVE_INFINITY);
  const size = (high - low) / ROWS || 1;
  const counts = Array.from({ length: ROWS }, () => new Array<number>(values[0]?.length ?? 0).fill(0));
  for (const line of values) {
    for (const [time, value] of line.entries()) {
      const row = value === null ? undefined : counts[Math.min(Math.floor((value - low) / size), ROWS - 1)];
      if (row) row[time] = (row[time] ?? 0) + 1;
    }
  }
  return { rows: counts.map((_, row) => write(low + (row + 1) * size)), counts };
}

/** Series as a chart holds them. */
import type uPlot from "uplot";
import type { Unit } from "./unit";

export interface Line {
  name: string;
  /** Its index in the palette; by default derived from the name. */
  colour?: number | undefined;
  /** Seconds since the epoch, ascending; `null` is a gap, and so is what is infinite. */
  values: readonly (readonly [number, number | null])[];
  /** `#rrggbb` in place of the usual colours. */
  own?: string | undefined;
  /** In place of the chart's unit. */
  unit?: Unit;
}

/** A period on one line, such as a firing alert. */
export interface Span {
  from_s: number;
  /** Absent if it is ongoing. */
  to_s?: number | null;
}

/** Infinite values cannot be drawn, and become gaps. */
const drawable = (value: number | null) => (Number.isFinite(value) ? value : null);

/** One column of times for all lines, and a column of values each; gaps stay gaps. */
export function columnsOf(lines: readonly Line[]): uPlot.AlignedData {
  const times = [...new Set(lines.flatMap((line) => line.values.map(([time]) => time)))].sort(
    (a, b) => a - b,
  );
  const place = new Map(times.map((time, at) => [time, at]));
  const columns = lines.map((line) => {
    const column: (number | null)[] = new Array(times.length).fill(null);
    for (const [time, value] of line.values) column[place.get(time) ?? 0] = drawable(value);
    return column;
  });
  return [times, ...columns];
}

/** Indexes of values with a gap on both sides. No line passes through them, so they are drawn as dots. */
export function alone(values: ArrayLike<number | null | undefined>): number[] | null {
  const found: number[] = [];
  for (let at = 0; at < values.length; at += 1) {
    if (values[at] != null && values[at - 1] == null && values[at + 1] == null) found.push(at);
  }
  return found.length > 0 ? found : null;
}

/** A line's value at an instant. */
export function valueAt({ values }: Line, time: number): number | null | undefined {
  return values.find(([at]) => at === time)?.[1];
}

export interface Extent {
  min: number;
  max: number;
  average: number;
  last: number;
}

/** Summary values of a line, ignoring gaps. */
export function extent(line: Line): Extent | undefined {
  const values = line.values.map(([, value]) => drawable(value)).filter((value) => value !== null);
  const last = values.at(-1);
  if (last === undefined) return undefined;
  const average = values.reduce((sum, value) => sum + value, 0) / values.length;
  return { min: Math.min(...values), max: Math.max(...values), average, last };
}

/** Makes the names unique, because colours and hiding are keyed by name. */
export function distinct(lines: readonly Line[]): Line[] {
  const seen = new Map<string, number>();
  return lines.map((line) => {
    const before = seen.get(line.name) ?? 0;
    seen.set(line.name, before + 1);
    return before === 0 ? line : { ...line, name: `${line.name} (${before + 1})` };
  });
}

/** At most `most` lines: those with the highest current values. */
export function highest(lines: readonly Line[], most: number): readonly Line[] {
  if (lines.length <= most) return lines;
  const last = new Map(lines.map((line) => [line, extent(line)?.last ?? Number.NEGATIVE_INFINITY]));
  return [...lines].sort((a, b) => (last.get(b) ?? 0) - (last.get(a) ?? 0)).slice(0, most);
}

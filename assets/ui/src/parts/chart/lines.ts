/** Series as a chart holds them. */
import type uPlot from "uplot";
import type { Unit } from "./unit";

export interface Line {
  name: string;
  /** Its place among the colours; without one the name decides. */
  colour?: number | undefined;
  /** Seconds since the epoch, ascending; `null` is a gap, and so is what is infinite. */
  values: readonly (readonly [number, number | null])[];
  /** `#rrggbb` in place of the usual colours. */
  own?: string | undefined;
  /** In place of the chart's unit. */
  unit?: Unit;
}

/** Something that lasted: from, to (`null` = still), which line. */
export interface Span {
  from_s: number;
  /** Without one it lasts. */
  to_s?: number | null;
}

/** No line goes through what is infinite, and no axis reaches it. */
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

/** Places of values without one beside them: no line goes through them, so each is a dot. */
export function alone(values: ArrayLike<number | null | undefined>): number[] | null {
  const found: number[] = [];
  for (let at = 0; at < values.length; at += 1) {
    if (values[at] != null && values[at - 1] == null && values[at + 1] == null) found.push(at);
  }
  return found.length > 0 ? found : null;
}

/** What it has at an instant. */
export function valueAt({ values }: Line, time: number): number | null | undefined {
  return values.find(([at]) => at === time)?.[1];
}

export interface Extent {
  min: number;
  max: number;
  average: number;
  last: number;
}

/** What a line comes to, gaps aside. */
export function extent(line: Line): Extent | undefined {
  const values = line.values.map(([, value]) => drawable(value)).filter((value) => value !== null);
  const last = values.at(-1);
  if (last === undefined) return undefined;
  const average = values.reduce((sum, value) => sum + value, 0) / values.length;
  return { min: Math.min(...values), max: Math.max(...values), average, last };
}

/** With a name each that no other has: colours and hiding go by it. */
export function distinct(lines: readonly Line[]): Line[] {
  const seen = new Map<string, number>();
  return lines.map((line) => {
    const before = seen.get(line.name) ?? 0;
    seen.set(line.name, before + 1);
    return before === 0 ? line : { ...line, name: `${line.name} (${before + 1})` };
  });
}

/** As they are where there are no more than `most`, else those that are highest now. */
export function highest(lines: readonly Line[], most: number): readonly Line[] {
  if (lines.length <= most) return lines;
  const last = new Map(lines.map((line) => [line, extent(line)?.last ?? Number.NEGATIVE_INFINITY]));
  return [...lines].sort((a, b) => (last.get(b) ?? 0) - (last.get(a) ?? 0)).slice(0, most);
}

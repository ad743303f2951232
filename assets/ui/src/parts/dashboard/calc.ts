/** Reduces many values to one: the "calculations" of panels, legends and tables. */
import type { Value } from "./frames";

type Calc = (known: readonly number[], all: readonly Value[]) => Value;

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
const mean = (values: readonly number[]) => sum(values) / values.length;
const variance = (values: readonly number[]) => {
  const middle = mean(values);
  return mean(values.map((value) => (value - middle) ** 2));
};
const least = (values: readonly number[]) => values.reduce((a, b) => Math.min(a, b));
const most = (values: readonly number[]) => values.reduce((a, b) => Math.max(a, b));
const ends = (values: readonly number[]) => [values[0] ?? 0, values.at(-1) ?? 0] as const;
const change = (values: readonly number[]) => {
  const [first, last] = ends(values);
  return last - first;
};

/** Over the non-null values; there is at least one. */
const calcs: Record<string, Calc> = {
  lastNotNull: (known) => known.at(-1) ?? null,
  firstNotNull: (known) => known[0] ?? null,
  last: (_, all) => all.at(-1) ?? null,
  // The gap before a series begins is not a sample.
  first: (known) => known[0] ?? null,
  min: least,
  max: most,
  mean,
  sum,
  count: (known) => known.length,
  range: (known) => most(known) - least(known),
  // A counter's increase; it resets when its program restarts.
  delta: (known) =>
    known.slice(1).reduce((grown, value, at) => {
      const before = known[at] ?? 0;
      return grown + (value >= before ? value - before : value);
    }, 0),
  diff: change,
  diffperc: (known) => {
    const [first] = ends(known);
    return first === 0 ? null : (change(known) / first) * 100;
  },
  variance,
  stdDev: (known) => Math.sqrt(variance(known)),
  median: (known) => (ranked(known, 0.5, Math.floor) + ranked(known, 0.5, Math.ceil)) / 2,
  distinctCount: (known) => new Set(known).size,
  changeCount: (known) => known.slice(1).filter((value, at) => value !== known[at]).length,
  logmin: (known) => known.filter((value) => value > 0).sort((a, b) => a - b)[0] ?? null,
  allIsZero: (known) => Number(known.every((value) => value === 0)),
  allIsNull: () => 0,
};

/** The percentile: the sample below which a given share of all samples lies. */
function ranked(values: readonly number[], share: number, round = Math.round): number {
  return [...values].sort((a, b) => a - b)[round(share * (values.length - 1))] ?? 0;
}

export function calculated(values: readonly Value[], calc: string): Value {
  const known = values.filter((value) => typeof value === "number");
  if (known.length === 0) {
    const texts = values.filter((value) => value !== null);
    if (calc === "count") return texts.length;
    if (calc === "distinctCount") return new Set(texts).size;
    if (calc === "allIsNull") return Number(texts.length === 0);
    // Only first and last apply to strings.
    return (calc.startsWith("first") ? texts[0] : texts.at(-1)) ?? null;
  }
  const [, percent] = /^p(\d{1,2})$/.exec(calc) ?? [];
  if (percent !== undefined) return ranked(known, Number(percent) / 100);
  return (calcs[calc] ?? calcs.lastNotNull)?.(known, values) ?? null;
}

/** The calculations that have a translated name. */
export const namedCalcs = ["lastNotNull", "mean", "min", "max", "sum"] as const;
export type NamedCalc = (typeof namedCalcs)[number];

/** `last` is shown under the same name as the last non-null value. */
export function namedCalc(calc: string): NamedCalc | undefined {
  return namedCalcs.find((known) => known === (calc === "last" ? "lastNotNull" : calc));
}

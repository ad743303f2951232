/** A chart's unit and its formatting: one rule for axis, legend, tooltip and table. */
import { binaryBytes, humanNumber, withoutEnd } from "../number";

export type Unit =
  | "number"
  | "ratio"
  | "bytes"
  | "bytes/s"
  | "bits/s"
  | "seconds"
  | "per_second"
  | "celsius"
  | OwnUnit;

/** A dashboard's unit; dashboards have many more than charts do. */
export interface OwnUnit {
  /** Differs for different units. */
  key: string;
  /** `decimals`: extra digits beyond the default. */
  write: (value: number, decimals?: number) => string;
  /** Tick steps, for units in which plain numbers would not be round. */
  marks: number[] | undefined;
  /** 1 means 100%. */
  isShare: boolean;
}

/** A short value with its unit; `–` for no value. */
export function inUnit(value: number | null | undefined, unit: Unit): string {
  if (value === null || value === undefined) return "–";
  if (!Number.isFinite(value)) return withoutEnd(value);
  if (typeof unit === "object") return unit.write(value);
  switch (unit) {
    case "ratio":
      return `${rounded(value * 100)} %`;
    case "bytes":
      return signed(value, binaryBytes);
    case "bytes/s":
      return `${signed(value, binaryBytes)}/s`;
    case "bits/s":
      return `${si(value)}bit/s`;
    case "seconds":
      return span(value);
    case "per_second":
      return `${rounded(value)}/s`;
    case "celsius":
      return `${rounded(value)} °C`;
    case "number":
      return humanNumber(value);
  }
}

const MOST_DECIMALS = 6;

/** Tick labels, with enough digits to tell them apart. */
export function onAxis(values: readonly number[], unit: Unit): string[] {
  const written = (decimals?: number) =>
    values.map((value) =>
      typeof unit === "object" && decimals !== undefined ? unit.write(value, decimals) : inUnit(value, unit),
    );
  // Two digits would turn the mark 1.25 GiB into 1.3 GiB.
  if (unit === "bytes") return values.map((value) => signed(value, (size) => binaryBytes(size, 4)));
  const isClear = (marks: readonly string[]) => new Set(marks).size === marks.length;
  const usual = written();
  if (typeof unit !== "object" || isClear(usual)) return usual;
  // Rounded ticks would look unevenly spaced: 1.0, 1.3, 1.5.
  const isExact = (marks: readonly string[], finer: readonly string[]) =>
    marks.every((mark, at) => withoutZeros(mark) === withoutZeros(finer[at] ?? ""));
  const finer = Array.from({ length: MOST_DECIMALS + 1 }, (_, at) => written(at + 1));
  const clear = finer.slice(0, MOST_DECIMALS).filter(isClear);
  const exact = clear.find((marks) => isExact(marks, finer[finer.indexOf(marks) + 1] ?? marks));
  return exact ?? clear[0] ?? usual;
}

/** `1.50 s` as `1.5 s`. */
const withoutZeros = (text: string) => text.replace(/(\.\d*?)0+(?!\d)/, "$1").replace(/\.(?!\d)/, "");

/** Three digits are enough next to a line. */
function rounded(value: number): string {
  if (Math.abs(value) >= 10_000) return humanNumber(value);
  return String(Math.abs(value) >= 100 ? Math.round(value) : Number(value.toPrecision(3)));
}

function signed(value: number, write: (size: number) => string): string {
  return value < 0 ? `-${write(-value)}` : write(value);
}

function si(value: number): string {
  const letters = ["", "k", "M", "G", "T"];
  const size = Math.abs(value);
  const power = size < 1 ? 0 : Math.min(letters.length - 1, Math.floor(Math.log10(size) / 3));
  return `${rounded(value / 1000 ** power)} ${letters[power]}`;
}

/** From microseconds to days, in the one unit that fits. */
function span(seconds: number): string {
  const size = Math.abs(seconds);
  if (size === 0) return "0 s";
  const units: [number, string][] = [
    [86_400, "d"],
    [3_600, "h"],
    [60, "min"],
    [1, "s"],
    [1e-3, "ms"],
    [1e-6, "µs"],
  ];
  const [length, name] = units.find(([length]) => size >= length) ?? [1e-6, "µs"];
  return `${rounded(seconds / length)} ${name}`;
}

/** Whether the unit's axis always starts at zero. */
export function fromZero(unit: Unit): boolean {
  return typeof unit === "string" && unit !== "number" && unit !== "celsius";
}

/** Tick steps that are round in the unit rather than as plain numbers. */
export function marksOf(unit: Unit): number[] | undefined {
  // uPlot rounds ticks to whole numbers if it does not know their step.
  if (typeof unit === "object") return unit.marks?.every(Number.isInteger) ? unit.marks : undefined;
  if (unit === "bytes" || unit === "bytes/s") {
    // 1, 2, 5 ... 500 of each size would not be round: powers of two are.
    return Array.from({ length: 54 }, (_, power) => 2 ** power);
  }
  if (unit === "seconds") {
    const small = [1e-6, 1e-3].flatMap((size) => [1, 2, 5, 10, 20, 50, 100, 200, 500].map((n) => n * size));
    const days = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000].map((n) => n * 86_400);
    return [
      ...small,
      1,
      2,
      5,
      10,
      15,
      30,
      60,
      120,
      300,
      600,
      1_200,
      1_800,
      3_600,
      7_200,
      14_400,
      43_200,
      ...days,
    ];
  }
  return undefined;
}

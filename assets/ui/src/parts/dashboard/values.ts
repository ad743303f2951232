/** Single values: what stat, gauge, bar gauge, pie and bar chart show. */
import { calculated } from "./calc";
import { type Config, type Ends, isHiddenFrom, type Told, told } from "./config";
import { type Drawn, numbers, type Sheet, timesOf } from "./drawn";
import type { Value } from "./frames";
import { type Fields, fields, list, number, pattern, text } from "./json";

export interface Single extends Told {
  name: string;
  value: Value;
  config: Config;
  /** The history for a sparkline: seconds and values. */
  line: readonly (readonly [number, number | null])[];
}

const MOST = 200;

/** Whether the value can be placed on a scale. */
export const isPlaced = (value: Value): value is number => Number.isFinite(value);

export function singlesOf({ sheets }: Drawn, options: Fields): Single[] {
  const reduced = fields(options.reduceOptions);
  const calcs = list(reduced.calcs).map(String);
  const each = reduced.values === true;
  const singles = sheets.flatMap((sheet) => {
    const shown = meant(sheet, text(reduced.fields)).filter(({ config }) => !isHiddenFrom("viz", config));
    return each
      ? rows(sheet, shown, number(reduced.limit) ?? MOST)
      : columns(sheet, shown, calcs.length > 0 ? calcs : ["lastNotNull"]);
  });
  return singles.slice(0, MOST);
}

/** The numeric fields, unless the panel selects others. */
function meant(sheet: Sheet, wanted: string | undefined): Sheet {
  if (wanted === undefined) return numbers(sheet);
  const named = pattern(wanted);
  return sheet.filter(
    ({ title, field }) =>
      title === wanted || (/^\//.test(wanted) && named?.test(title)) || field.name === wanted,
  );
}

function columns(sheet: Sheet, shown: Sheet, calcs: readonly string[]): Single[] {
  const times = timesOf(sheet) ?? [];
  return shown.flatMap(({ title, field, config }) => {
    const line = field.values.map(
      (value, at) => [Number(times[at] ?? 0) / 1000, isPlaced(value) ? value : null] as const,
    );
    return calcs.map((calc) => {
      const value = calculated(field.values, calc);
      return {
        name: calcs.length > 1 ? `${title} (${calc})` : title,
        value,
        config,
        line,
        ...told(value, config),
      };
    });
  });
}

/** One value per row, named by the row's text columns. */
function rows(sheet: Sheet, shown: Sheet, most: number): Single[] {
  const names = sheet.filter((column) => column.field.type === "string" && !shown.includes(column));
  const length = Math.min(shown[0]?.field.values.length ?? 0, most);
  return Array.from({ length }, (_, at) => {
    const name = names.map(({ field }) => String(field.values[at] ?? "")).join(" ");
    return shown.map(({ title, field, config }) => {
      const value = field.values[at] ?? null;
      const full = name && shown.length > 1 ? `${name} ${title}` : name || title;
      return { name: full, value, config, line: [], ...told(value, config) };
    });
  }).flat();
}

/** A gauge's range: as configured, else wide enough for all values and thresholds. */
export function endsOf(own: Config, singles: readonly Single[]): Ends {
  const sizes = singles.flatMap(({ value, config }) => [
    ...(isPlaced(value) ? [value] : []),
    ...(config.relative ? [] : config.steps.map(({ from }) => from).filter(Number.isFinite)),
  ]);
  const { unit } = own;
  const usual = unit === "percent" ? 100 : unit === "percentunit" ? 1 : Math.max(0, ...sizes);
  const min = own.min ?? Math.min(0, ...sizes);
  const max = own.max ?? usual;
  // Adding 1 to a huge number is lost to rounding.
  return { min, max: max > min ? max : min + Math.max(1, Math.abs(min) * 1e-9) };
}

/** From 0 to 1. */
export function shareOf(value: Value, { min, max }: Ends): number {
  if (typeof value !== "number" || Number.isNaN(value)) return 0;
  return Math.min(Math.max((value - min) / (max - min || 1), 0), 1);
}

/** The coloured segments of a scale, as fractions. */
export function stretchesOf(
  config: Config,
  { min, max }: Ends,
): { from: number; to: number; colour: string }[] {
  const starts = config.steps.map(({ from }) => (config.relative ? from / 100 : (from - min) / (max - min)));
  return config.steps.flatMap(({ colour }, at) => {
    const [from, to] = [Math.max(starts[at] ?? 0, 0), Math.min(starts[at + 1] ?? 1, 1)];
    return colour === undefined || to <= from ? [] : [{ from, to, colour }];
  });
}

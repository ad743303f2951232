/** A field's formatting: `fieldConfig` with its overrides applied. All display values are built here. */
import { calculated } from "./calc";
import { colourOf, onScale } from "./colour";
import { type Field, type Frame, titleOf, type Value } from "./frames";
import { type Fields, fields, items, list, number, pattern, text, within } from "./json";
import { type Mapping, mapped, mappingsOf } from "./mappings";
import { isTime, type Write, writer } from "./units";

export interface Step {
  /** Applies from this value up; the first step has no lower bound. */
  from: number;
  colour: string | undefined;
}

export interface Ends {
  min: number;
  max: number;
}

export interface Config {
  unit: string | undefined;
  write: Write;
  /** The same with a fixed number of decimals; `undefined` for as many as the value needs. */
  writeWith: (decimals: number | undefined) => Write;
  min: number | undefined;
  max: number | undefined;
  /** The scale for colours and bars: `min` and `max`, else the unit's range, else zero to the largest value. */
  ends: Ends;
  /** A gap counts as zero. */
  isGapZero: boolean;
  /** The text shown for a missing value. */
  empty: string | undefined;
  mappings: readonly Mapping[];
  steps: readonly Step[];
  /** The steps are percentages of the range from `min` to `max`. */
  relative: boolean;
  /** `thresholds`, `fixed`, `palette-classic`, `continuous-…`; `undefined` for the panel's default. */
  colour: string | undefined;
  fixed: string | undefined;
  /** Options specific to the panel type: `fillOpacity`, `stacking`, …. */
  custom: Fields;
}

/** A panel's field configuration. */
export interface Configs {
  defaults: Fields;
  overrides: readonly Fields[];
  language: string;
  /** The extremes of all numbers of the panel. */
  extremes?: Ends;
}

export function configOf(field: Field, frame: Frame, configs: Configs): Config {
  const { defaults, overrides, language } = configs;
  let all: Fields = defaults;
  for (const override of overrides) {
    if (!isMeant(field, frame, fields(override.matcher))) continue;
    for (const { id, value } of items(override.properties)) all = put(all, String(id).split("."), value);
  }
  // A unit for the whole panel, or for all columns, is meant for the numbers.
  const unit = field.type === "time" && !isTime(text(all.unit)) ? "dateTimeAsIso" : text(all.unit);
  const write = (decimals: number | undefined) => writer(unit, decimals, language);
  const thresholds = fields(all.thresholds);
  const extremes = (all.fieldMinMax === true ? undefined : configs.extremes) ?? extremesOf([field]);
  const whole = unit === "percent" ? 100 : unit === "percentunit" ? 1 : extremes.max;
  return {
    unit,
    write: write(number(all.decimals)),
    writeWith: write,
    min: number(all.min),
    max: number(all.max),
    ends: { min: number(all.min) ?? extremes.min, max: number(all.max) ?? whole },
    isGapZero: all.nullValueMode === "null as zero",
    empty: text(all.noValue),
    mappings: mappingsOf(all.mappings),
    steps: items(thresholds.steps).map(({ value, color }, at) => ({
      from: at === 0 ? Number.NEGATIVE_INFINITY : (number(value) ?? Number.NEGATIVE_INFINITY),
      colour: colourOf(text(color)),
    })),
    relative: thresholds.mode === "percentage",
    colour: text(within(all.color, "mode")),
    fixed: colourOf(text(within(all.color, "fixedColor"))),
    custom: fields(all.custom),
  };
}

/** The range always includes zero. */
export function extremesOf(all: readonly Field[]): Ends {
  const ends = { min: 0, max: 0 };
  for (const { values } of all.filter(({ type }) => type === "number")) {
    for (const value of values) {
      if (typeof value !== "number" || !Number.isFinite(value)) continue;
      ends.min = Math.min(ends.min, value);
      ends.max = Math.max(ends.max, value);
    }
  }
  return ends;
}

function put(into: Fields, [name = "", ...path]: readonly string[], value: unknown): Fields {
  return { ...into, [name]: path.length === 0 ? value : put(fields(into[name]), path, value) };
}

/** The field's name after overrides; it may refer to labels. */
export function renamed(field: Field, frame: Frame, configs: Configs): Field {
  const names = [configs.defaults.displayName];
  for (const override of configs.overrides) {
    const found = items(override.properties).find(({ id }) => id === "displayName");
    if (found && isMeant(field, frame, fields(override.matcher))) names.push(found.value);
  }
  const name = text(names.at(-1)) ?? text(names[0]);
  if (name === undefined) return field;
  const title = name.replace(
    /\$\{__(?:field|series)\.(?:labels\.(\w+)|(?:name|displayName))\}|\$__(?:cell_0|field|series)\b/g,
    (_, label?: string) => (label ? (field.labels?.[label] ?? "") : titleOf(field)),
  );
  return { ...field, title };
}

function isMeant(field: Field, frame: Frame, { id, options }: Fields): boolean {
  const names = [titleOf(field), field.name];
  switch (id) {
    case "byName":
      return names.includes(String(options));
    case "byRegexp":
      return pattern(String(options))?.test(titleOf(field)) ?? false;
    case "byNames": {
      const wanted = list(fields(options).names);
      const found = names.some((name) => wanted.includes(name));
      return fields(options).mode === "exclude" ? !found && field.type !== "time" : found;
    }
    case "byType":
      return field.type === options;
    case "numeric":
      return field.type === "number";
    case "byFrameRefID":
      return frame.refId === options;
    case "byValue":
      return field.type !== "time" && hasValue(field, fields(options));
    default:
      return false;
  }
}

function hasValue({ values }: Field, { reducer, op = "eq", value }: Fields): boolean {
  const reduced = calculated(values, String(reducer));
  if (reducer === "allIsZero" || reducer === "allIsNull") return reduced === 1;
  const than = number(value);
  if (typeof reduced !== "number" || than === undefined) return false;
  const holds =
    reduced < than ? ["lt", "lte", "neq"] : reduced > than ? ["gt", "gte", "neq"] : ["eq", "lte", "gte"];
  return holds.includes(String(op));
}

/** Whether an override hides the field from the drawing or from the legend. */
export const isHiddenFrom = (place: "viz" | "legend", { custom }: Config) =>
  within(custom, "hideFrom", place) === true;

/** A value as it is shown. */
export interface Told {
  text: string;
  /** `undefined` inherits the text colour. */
  colour: string | undefined;
}

export function told(value: Value, config: Config): Told {
  const found = mapped(value, config.mappings);
  return {
    text: found?.text ?? written(value, config),
    colour: colourOf(found?.colour) ?? colourAt(value, config),
  };
}

function written(value: Value, config: Config): string {
  if (value === null) return config.empty ?? "–";
  return typeof value === "string" ? value : config.write(value);
}

/** The colour for a value's magnitude. */
export function colourAt(value: Value, config: Config): string | undefined {
  if (config.colour === "fixed") return config.fixed;
  if (typeof value !== "number") return undefined;
  const { min, max } = config.ends;
  const share = (value - min) / (max - min || 1);
  const scale = config.colour && onScale(config.colour, share);
  if (scale) return scale;
  if (config.colour !== undefined && config.colour !== "thresholds") return undefined;
  const size = config.relative ? share * 100 : value;
  return config.steps.findLast(({ from }) => size >= from)?.colour;
}

/** Time series as the chart draws them. */
import type { Line } from "../chart/lines";
import type { OwnUnit } from "../chart/unit";
import { calculated } from "./calc";
import { type Config, colourAt, isHiddenFrom } from "./config";
import { type Drawn, numbers, timesOf } from "./drawn";
import { type Fields, fields, list, number, text, within } from "./json";
import { marksOf, writer } from "./units";

/** The vertical axis of lines that have the same unit and range. */
export interface Axis {
  unit: OwnUnit;
  isRight: boolean;
  /** Only if configured. */
  min: number | undefined;
  max: number | undefined;
  levels: readonly { value: number; colour: string }[];
}

export interface PanelLine extends Line {
  config: Config;
  /** The index of its axis. */
  axis: number;
  /** Lines with the same key are stacked; `isPercent`: to shares of their sum. */
  stack: { key: string; isPercent: boolean; isDownward: boolean } | undefined;
  /** It is drawn below zero; its values keep their sign. */
  isMirrored: boolean;
  /** The fill opacity, 0 to 1. */
  fill: number;
  /** Pixels. */
  width: number | undefined;
  shape: "bars" | "points" | "steps" | undefined;
  isDashed: boolean;
}

export interface Graph {
  axes: readonly Axis[];
  lines: readonly PanelLine[];
}

export function graphOf({ sheets }: Drawn): Graph {
  const axes: Axis[] = [];
  const keys: string[] = [];
  const axisFor = (config: Config) => {
    const isRight = config.custom.axisPlacement === "right";
    const key = JSON.stringify([
      config.unit,
      config.min,
      config.max,
      isRight,
      stackingOf(config) === "percent",
    ]);
    if (!keys.includes(key)) {
      keys.push(key);
      axes.push(axisOf(config, isRight || axes.some((axis) => !axis.isRight)));
    }
    return keys.indexOf(key);
  };
  const lines = sheets.flatMap((sheet) => {
    const times = timesOf(sheet);
    if (times === undefined) return [];
    return numbers(sheet).flatMap(({ title, field, config }): PanelLine[] => {
      if (isHiddenFrom("viz", config) && isHiddenFrom("legend", config)) return [];
      const values = field.values.map(
        (value, at) => [Number(times[at]) / 1000, typeof value === "number" ? value : null] as const,
      );
      const line = {
        name: title,
        values,
        config,
        unit: unitOf(config),
        axis: axisFor(config),
        ...lookOf(config, field.values),
      };
      return [{ ...line, stack: stackOf(line) }];
    });
  });
  return { axes, lines };
}

function lookOf(config: Config, values: Parameters<typeof calculated>[0]) {
  const { custom, colour, fixed } = config;
  const dash = within(custom, "lineStyle", "fill");
  const bySize = colour !== undefined && !colour.startsWith("palette") && colour !== "fixed";
  return {
    own: fixed ?? (bySize ? colourAt(calculated(values, "lastNotNull"), config) : undefined),
    isMirrored: custom.transform === "negative-Y",
    fill: Math.min(Math.max(number(custom.fillOpacity) ?? 0, 0), 100) / 100,
    width: number(custom.lineWidth),
    shape: shapeOf(custom),
    isDashed: dash === "dash" || dash === "dot",
  };
}

function shapeOf({ drawStyle, lineInterpolation }: Fields): PanelLine["shape"] {
  if (drawStyle === "bars" || drawStyle === "points") return drawStyle;
  return text(lineInterpolation)?.startsWith("step") ? "steps" : undefined;
}

const stackingOf = ({ custom }: Config) => within(custom, "stacking", "mode");

/** As in Grafana, lines are stacked only if they have the same group, axis, shape and direction. */
function stackOf({ config, values, axis, shape, isMirrored }: Omit<PanelLine, "stack">): PanelLine["stack"] {
  const mode = stackingOf(config);
  if (mode !== "normal" && mode !== "percent") return undefined;
  const isNegative = values.reduce((sum, [, value]) => sum + Math.sign(value ?? 0), 0) < 0;
  const isDownward = isNegative !== isMirrored;
  // `false` is a group, too: it is how Grafana converts "do not stack" of an old graph.
  const group = within(config.custom, "stacking", "group") ?? "A";
  return { key: JSON.stringify([group, axis, shape, isDownward]), isPercent: mode === "percent", isDownward };
}

function unitOf({ unit, write, writeWith }: Pick<Config, "unit" | "write" | "writeWith">): OwnUnit {
  return {
    key: JSON.stringify([unit, write(1.23456)]),
    write: (value, decimals) => (decimals === undefined ? write : writeWith(decimals))(value),
    marks: marksOf(unit),
    isShare: unit === "percentunit",
  };
}

function axisOf(config: Config, isRight: boolean): Axis {
  if (stackingOf(config) === "percent") {
    const writeWith = (decimals?: number) => writer("percentunit", decimals, "en");
    const unit = unitOf({ unit: "percentunit", write: writeWith(), writeWith });
    return { unit, isRight, min: undefined, max: undefined, levels: [] };
  }
  const shows = text(within(config.custom, "thresholdsStyle", "mode")) ?? "off";
  const steps = shows === "off" || config.relative ? [] : config.steps;
  return {
    // With the panel's decimals, the mark at 2.5 could read 3.
    unit: unitOf({ ...config, write: config.writeWith(undefined) }),
    isRight,
    min: config.min,
    max: config.max,
    levels: steps.flatMap(({ from, colour }) =>
      colour === undefined || !Number.isFinite(from) ? [] : [{ value: from, colour }],
    ),
  };
}

export interface LegendLook {
  isShown: boolean;
  isTable: boolean;
  isRight: boolean;
  /** The calculations shown after each name. */
  calcs: readonly string[];
  /** The calculation that orders the entries. */
  sortBy: string | undefined;
  isDescending: boolean;
}

/** Grafana saves the heading of the column. */
const headings = new Map([
  ["Last *", "lastNotNull"],
  ["Last", "last"],
  ["Mean", "mean"],
  ["Min", "min"],
  ["Max", "max"],
  ["Total", "sum"],
]);

export function legendOf(options: Fields): LegendLook {
  const legend = fields(options.legend);
  return {
    isShown: legend.showLegend !== false && legend.displayMode !== "hidden",
    isTable: legend.displayMode === "table",
    isRight: legend.placement === "right",
    calcs: list(legend.calcs).map(String),
    sortBy: headings.get(String(legend.sortBy)),
    isDescending: legend.sortDesc === true,
  };
}

/** The entries of the legend, in its order; those without a value come last. */
export function listedOf(lines: readonly PanelLine[], { sortBy, isDescending }: LegendLook): PanelLine[] {
  const listed = lines.filter(({ config }) => !isHiddenFrom("legend", config));
  if (sortBy === undefined) return listed;
  const ranked = listed.map((line) => {
    const size = calculated(
      line.values.map(([, value]) => value),
      sortBy,
    );
    return { line, rank: typeof size === "number" ? (isDescending ? -size : size) : Number.MAX_VALUE };
  });
  return ranked.sort((a, b) => a.rank - b.rank).map(({ line }) => line);
}

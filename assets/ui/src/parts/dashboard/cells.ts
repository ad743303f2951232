/** A table as it is shown: columns with their names, cells with their text and colour. */
import { type Config, isHiddenFrom, type Told, told } from "./config";
import { type Drawn, numbers, type Sheet, timesOf } from "./drawn";
import { titleOf, type Value } from "./frames";
import { type Fields, fields, items, number, text } from "./json";
import { compared } from "./transform/choose";
import { shareOf } from "./values";

export interface Head {
  title: string;
  isNumber: boolean;
}

export interface Cell extends Told {
  /** Where the colour goes: nowhere, the text, the background, or a bar beside the text. */
  look: "plain" | "text" | "background" | "gauge";
  /** The length of that bar, 0 to 1. */
  share?: number;
}

export interface Cells {
  head: readonly Head[];
  rows: readonly (readonly Cell[])[];
  /** The total number of rows, including those not shown. */
  total: number;
}

const MOST = 1000;

/** One table for each sheet that is a table, and one for all series. */
export function tablesOf(
  { sheets }: Drawn,
  words: { series: string; value: string },
  options: Fields = {},
): Cells[] {
  const series = sheets.filter(isSeries);
  const tables = sheets.filter((sheet) => !isSeries(sheet)).map((sheet) => ofSheet(sheet, options));
  return series.length > 0 ? [...tables, ofSeries(series, words)] : tables;
}

/** A time series that was not transformed into a table. */
const isSeries = (sheet: Sheet) =>
  sheet.length === 2 && timesOf(sheet) !== undefined && numbers(sheet)[0]?.field.labels !== undefined;

/** The row indexes in the panel's sort order. */
function orderOf(sheet: Sheet, options: Fields): number[] {
  const places = [...(sheet[0]?.field.values.keys() ?? [])];
  const [{ displayName, index, desc } = {} as Fields] = items(options.sortBy);
  const values = (sheet.find(({ title }) => title === displayName) ?? sheet[number(index) ?? -1])?.field
    .values;
  return values ? places.sort((a, b) => (desc === true ? -1 : 1) * compared(values[a], values[b])) : places;
}

function ofSheet(sheet: Sheet, options: Fields): Cells {
  const shown = sheet.filter(
    ({ config }) => String(config.custom.hidden) !== "true" && !isHiddenFrom("viz", config),
  );
  const order = orderOf(sheet, options);
  return {
    head: shown.map(({ title, field }) => ({ title, isNumber: field.type === "number" })),
    rows: order.slice(0, MOST).map((at) =>
      shown.map(({ field, config }) => {
        const cell = cellOf(field.values[at] ?? null, config);
        // A cell without a value is empty, unless the panel has a text for it.
        return field.values[at] === null && cell.text === "–" ? { ...cell, text: "" } : cell;
      }),
    ),
    total: order.length,
  };
}

function cellOf(value: Value, config: Config): Cell {
  const cellMode = lookOf(config.custom);
  const hasBar = cellMode === "gauge" && typeof value === "number";
  return { ...told(value, config), look: cellMode, share: hasBar ? shareOf(value, config.ends) : undefined };
}

function lookOf(custom: Record<string, unknown>): Cell["look"] {
  const type = text(fields(custom.cellOptions).type) ?? text(custom.displayMode) ?? "auto";
  if (type.startsWith("color-background")) return "background";
  if (type === "basic" || type.endsWith("gauge")) return "gauge";
  return type === "color-text" ? "text" : "plain";
}

/** Lists each series with its last value. */
function ofSeries(sheets: readonly Sheet[], { series, value }: { series: string; value: string }): Cells {
  const all = sheets.flatMap(numbers);
  return {
    head: [
      { title: series, isNumber: false },
      { title: value, isNumber: true },
    ],
    rows: all.slice(0, MOST).map(({ title, field, config }) => {
      const last = field.values.findLast((each) => each !== null) ?? null;
      return [
        { text: title || titleOf(field), colour: undefined, look: "plain" as const },
        cellOf(last, config),
      ];
    }),
    total: all.length,
  };
}

/** Query results as columns: the form in which a panel transforms and shows them. */
import { numberOf } from "../../api/sample";
import type { Labels } from "../../api/types";
import { type InstanceNames, namesOf, withNames } from "../chart/names";
import type { Query } from "./panel";

/** Times are milliseconds since the epoch. */
export type Value = number | string | null;

export interface Field {
  name: string;
  type: "time" | "number" | "string";
  /** The series' labels. */
  labels?: Labels;
  /** The display name, if it differs from the name. */
  title?: string;
  values: readonly Value[];
}

/** Columns of one length. */
export interface Frame {
  /** The query's id; several if frames were joined. */
  refId: string;
  fields: readonly Field[];
}

/** A query result: series over time, or the samples of one instant. */
export type Answered =
  | { series: readonly { labels: Labels; values: readonly (readonly [number, number | null])[] }[] }
  | { samples: readonly { labels: Labels; values: readonly string[] }[]; at: number };

interface Row {
  labels: Labels;
  points: readonly (readonly [number, number | null])[];
}

export const TIME = "Time";
export const VALUE = "Value";

export const lengthOf = ({ fields }: Frame): number => fields[0]?.values.length ?? 0;
export const titleOf = ({ title, name }: Field): string => title ?? name;

/** An ISO time without fractions; empty if invalid. */
export function isoTime(millis: number): string {
  const at = new Date(millis);
  return Number.isNaN(at.getTime()) ? "" : at.toISOString().replace(/\.\d+Z$/, "Z");
}

/** One frame per series, or one frame with all rows for the table format. */
export function framesOf(
  query: Query,
  answered: Answered,
  several: boolean,
  unnamed: string,
  names: InstanceNames = new Map(),
): Frame[] {
  const rows = rowsOf(answered);
  if (query.table) {
    // A gap in a series gives no row; an instant sample without a number does.
    const tableRows = "series" in answered ? rows.map(withoutGaps) : rows;
    return [tableOf(query.refId, tableRows, several ? `${VALUE} #${query.refId}` : VALUE)];
  }
  const titles = titlesOf(
    query.legend,
    withNames(
      rows.map(({ labels }) => labels),
      names,
    ),
    unnamed,
  );
  return rows.map(({ labels, points }, at) => ({
    refId: query.refId,
    fields: [
      { name: TIME, type: "time", values: points.map(([time]) => time * 1000) },
      {
        name: VALUE,
        type: "number",
        labels,
        title: titles[at] ?? unnamed,
        values: points.map(([, value]) => value),
      },
    ],
  }));
}

function rowsOf(answered: Answered): Row[] {
  if ("series" in answered) return answered.series.map(({ labels, values }) => ({ labels, points: values }));
  return answered.samples.map(({ labels, values }) => ({
    labels,
    points: [[answered.at, numberOf(values.at(-1))]],
  }));
}

const withoutGaps = ({ labels, points }: Row): Row => ({
  labels,
  points: points.filter(([, value]) => value !== null),
});

function tableOf(refId: string, rows: readonly Row[], value: string): Frame {
  const names = [...new Set(rows.flatMap(({ labels }) => Object.keys(labels)))].sort();
  const column = (of: (row: Row, point: Row["points"][number]) => Value) =>
    rows.flatMap((row) => row.points.map((point) => of(row, point)));
  return {
    refId,
    fields: [
      { name: TIME, type: "time", values: column((_, [time]) => time * 1000) },
      ...names.map((name) => ({
        name,
        type: "string" as const,
        values: column(({ labels }) => labels[name] ?? ""),
      })),
      { name: value, type: "number", values: column((_, [, known]) => known) },
    ],
  };
}

/** Fills in `{{instance}}`; without a template, uses the labels that tell the series apart. */
function titlesOf(legend: string | undefined, sets: readonly Labels[], unnamed: string): string[] {
  // A series without any of the labels is named after them, so that it has a name at all.
  if (legend !== undefined)
    return sets.map((labels) => filledLegend(legend, labels) || legend.replace(/[{}]/g, "").trim());
  return namesOf(sets).map((name) => (name === "{}" ? unnamed : name));
}

export function filledLegend(legend: string, labels: Labels): string {
  return legend.replace(/\{\{\s*([^{}]*?)\s*\}\}/g, (_, label: string) => labels[label] ?? "").trim();
}

/** Adds the region to a legend where series of several regions would otherwise look alike. */
export function legendWithRegion(legend: string, answered: Answered): string {
  const regions = new Set(rowsOf(answered).map(({ labels }) => labels.region));
  return regions.size > 1 && !/\{\{\s*region\s*\}\}/.test(legend) ? `${legend} ({{region}})` : legend;
}

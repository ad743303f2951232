/** One panel of Grafana's classic model, as far as the portal draws it. */
import { ignoredOf } from "./ignored";
import { type Fields, fields, items, number, text } from "./json";
import { upgraded } from "./legacyPanels";
import { type Drawing, drawingOf, type Hindrance, hindranceOf, type Plugins } from "./source";

export interface Query {
  refId: string;
  /** Variables are not interpolated yet. */
  expr: string;
  /** `{{instance}}`; without one the labels that differ name each series. */
  legend: string | undefined;
  /** The values of one instant. */
  instant: boolean;
  /** Rows of a table, in place of series. */
  table: boolean;
  /** The minimum step, such as `30s`. */
  interval: string | undefined;
  /** The uid of its data source. */
  source?: string | undefined;
}

export interface Panel {
  /** Unique in its dashboard, copies of repeated panels aside. */
  id: number;
  /** Variables are not interpolated yet. */
  title: string;
  description: string;
  type: string;
  /** `undefined`: only its queries are shown. */
  drawing: Drawing | undefined;
  hindrance: Hindrance | undefined;
  /** The settings that are ignored when drawing. */
  ignored: readonly string[];
  queries: readonly Query[];
  /** `fieldConfig`: defaults and overrides. */
  defaults: Fields;
  overrides: readonly Fields[];
  options: Fields;
  transformations: readonly Fields[];
  interval: string | undefined;
  /** The maximum number of points. */
  points: number | undefined;
  /** The panel's own time range, such as `1h`, and its time shift. */
  last: string | undefined;
  back: string | undefined;
}

export function panelOf(raw: Fields, plugins: Plugins): Panel {
  const panel = ofBarChart(upgraded(raw));
  const hindrance = hindranceOf(raw, plugins);
  const config = fields(panel.fieldConfig);
  const queries = items(panel.targets).flatMap((target, at) =>
    queryOf({ ...target, datasource: target.datasource ?? raw.datasource }, at),
  );
  const steps = items(panel.transformations).filter(({ disabled }) => disabled !== true);
  return {
    id: number(panel.id) ?? 0,
    title: text(panel.title) ?? "",
    description: text(panel.description) ?? "",
    type: text(raw.type) ?? "",
    drawing: hindrance === undefined ? drawingOf(text(panel.type) ?? "") : undefined,
    hindrance,
    ignored: ignoredOf(raw),
    queries,
    defaults: fields(config.defaults),
    overrides: items(config.overrides),
    options: fields(panel.options),
    transformations: panel.type === "table" ? forTable(steps, queries) : steps,
    interval: text(panel.interval),
    points: number(panel.maxDataPoints),
    last: text(panel.timeFrom),
    back: text(panel.timeShift),
  };
}

/** Grafana shows one of several tables at a time; here, rows about the same thing are merged. */
function forTable(steps: readonly Fields[], queries: readonly Query[]): readonly Fields[] {
  const merge = { id: "merge" };
  if (steps.length === 0) return queries.filter(({ table }) => table).length > 1 ? [merge] : [];
  // Before Grafana 8, `labelsToFields` merged its result.
  const isJoined = steps.some(({ id }) => id === "merge" || id === "joinByField" || id === "seriesToColumns");
  return isJoined ? steps : steps.flatMap((step) => (step.id === "labelsToFields" ? [step, merge] : [step]));
}

/** A bar chart has one bar per row, so with time series it becomes a graph over time. */
function ofBarChart(panel: Fields): Fields {
  if (panel.type !== "barchart") return panel;
  const options = fields(panel.options);
  const isOverTime =
    items(panel.transformations).length === 0 &&
    items(panel.targets)
      .flatMap(queryOf)
      .every(({ instant, table }) => !instant && !table);
  if (!isOverTime) return { ...panel, options: { ...options, reduceOptions: { values: true } } };
  const config = fields(panel.fieldConfig);
  const defaults = fields(config.defaults);
  const custom = {
    fillOpacity: 80,
    ...fields(defaults.custom),
    drawStyle: "bars",
    stacking: { mode: options.stacking },
  };
  return { ...panel, type: "timeseries", fieldConfig: { ...config, defaults: { ...defaults, custom } } };
}

/** Skips a disabled or empty query. */
function queryOf(target: Fields, at: number): Query[] {
  const expr = text(target.expr)?.trim();
  if (target.hide === true || !expr) return [];
  const legend = text(target.legendFormat);
  return [
    {
      refId: text(target.refId) ?? String.fromCharCode(65 + at),
      expr,
      legend: legend === "__auto" ? undefined : legend,
      // Grafana's Explore sets both; the range includes the instant.
      instant: target.instant === true && target.range !== true,
      table: target.format === "table",
      interval: text(target.interval),
      source: text(fields(target.datasource).uid),
    },
  ];
}

/** One panel of Grafana's classic model, as far as the portal draws it. */
import { ignoredOf } from "./ignored";
import { type Fields, fields, items, number, text } from "./json";
import { upgraded } from "./legacyPanels";
import { type Drawing, drawingOf, type Hindrance, hindranceOf, type Plugins } from "./source";

export interface Query {
  refId: string;
  /** With its variables. */
  expr: string;
  /** `{{instance}}`; without one the labels that differ name each series. */
  legend: string | undefined;
  /** The values of one instant. */
  instant: boolean;
  /** Rows of a table, in place of series. */
  table: boolean;
  /** The least distance of points, `30s`. */
  interval: string | undefined;
}

export interface Panel {
  /** Unique in its dashboard, copies of repeated panels aside. */
  id: number;
  /** With their variables. */
  title: string;
  description: string;
  type: string;
  /** `undefined`: only its queries are shown. */
  drawing: Drawing | undefined;
  hindrance: Hindrance | undefined;
  /** Settings that it is drawn without. */
  ignored: readonly string[];
  queries: readonly Query[];
  /** `fieldConfig`: of all fields, and of some. */
  defaults: Fields;
  overrides: readonly Fields[];
  options: Fields;
  transformations: readonly Fields[];
  interval: string | undefined;
  /** So many points at most. */
  points: number | undefined;
  /** Its own span of time, `1h`, and how much earlier it ends. */
  last: string | undefined;
  back: string | undefined;
}

export function panelOf(raw: Fields, plugins: Plugins): Panel {
  const panel = ofBarChart(upgraded(raw));
  const hindrance = hindranceOf(raw, plugins);
  const config = fields(panel.fieldConfig);
  const queries = items(panel.targets).flatMap((target, at) => queryOf(target, at));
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

/** Of several tables Grafana shows one at a time; what they say of the same thing belongs into one row. */
function forTable(steps: readonly Fields[], queries: readonly Query[]): readonly Fields[] {
  const merge = { id: "merge" };
  if (steps.length === 0) return queries.filter(({ table }) => table).length > 1 ? [merge] : [];
  // Before Grafana 8, `labelsToFields` merged its result.
  const isJoined = steps.some(({ id }) => id === "merge" || id === "joinByField" || id === "seriesToColumns");
  return isJoined ? steps : steps.flatMap((step) => (step.id === "labelsToFields" ? [step, merge] : [step]));
}

/** A bar chart has a bar for every row: of series that is a graph over time. */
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

/** None of a query that is switched off or still empty. */
function queryOf(target: Fields, at: number): Query[] {
  const expr = text(target.expr)?.trim();
  if (target.hide === true || !expr) return [];
  const legend = text(target.legendFormat);
  return [
    {
      refId: text(target.refId) ?? String.fromCharCode(65 + at),
      expr,
      legend: legend === "__auto" ? undefined : legend,
      // Grafana's Explore asks for both; the range has the instant in it.
      instant: target.instant === true && target.range !== true,
      table: target.format === "table",
      interval: text(target.interval),
    },
  ];
}

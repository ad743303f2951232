/** One panel of Grafana's classic model, as far as the portal draws it. */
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
  const panel = upgraded(raw);
  const hindrance = hindranceOf(raw, plugins);
  const config = fields(panel.fieldConfig);
  const queries = items(panel.targets).flatMap((target, at) => queryOf(target, at));
  const steps = items(panel.transformations);
  // Of several tables Grafana shows one at a time; what they say of the same thing belongs into one row.
  const isMerged =
    panel.type === "table" && steps.length === 0 && queries.filter(({ table }) => table).length > 1;
  return {
    id: number(panel.id) ?? 0,
    title: text(panel.title) ?? "",
    description: text(panel.description) ?? "",
    type: text(raw.type) ?? "",
    drawing: hindrance === undefined ? drawingOf(text(panel.type) ?? "") : undefined,
    hindrance,
    queries,
    defaults: fields(config.defaults),
    overrides: items(config.overrides),
    options: fields(panel.options),
    transformations: isMerged ? [{ id: "merge" }] : steps.filter(({ disabled }) => disabled !== true),
    interval: text(panel.interval),
    points: number(panel.maxDataPoints),
    last: text(panel.timeFrom),
    back: text(panel.timeShift),
  };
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

/**
 * Decides which panels can be drawn: those of a type in `supported.json` that query Prometheus. The server applies the
 * same rule on import (`src/programs/dashboard/report.rs`).
 */
import { type Fields, fields, items, text } from "./json";

/** What a panel is drawn as, by its type. */
const drawings = {
  timeseries: "timeseries",
  graph: "timeseries",
  stat: "stat",
  singlestat: "stat",
  gauge: "gauge",
  bargauge: "bargauge",
  table: "table",
  "table-old": "table",
  "state-timeline": "timeline",
  "status-history": "timeline",
  heatmap: "heatmap",
  text: "text",
  piechart: "pie",
  "grafana-piechart-panel": "pie",
  barchart: "bars",
} as const;
export type Drawing = (typeof drawings)[keyof typeof drawings];

export function drawingOf(type: string): Drawing | undefined {
  return Object.hasOwn(drawings, type) ? drawings[type as keyof typeof drawings] : undefined;
}

/** Why a panel shows its queries instead of a picture. */
export type Hindrance =
  | { why: "type"; name: string }
  | { why: "source"; name: string }
  | { why: "other_panel" }
  | { why: "library" };

/** Grafana plugins that accept PromQL. */
const speakPromql = [
  "prometheus",
  "grafana-amazonprometheus-datasource",
  "grafana-azureprometheus-datasource",
  "victoriametrics-datasource",
  "victoriametrics-metrics-datasource",
];
/** Typical parts of other data sources' names; old dashboards give a name and no plugin. */
const others =
  /loki|elastic|influx|graphite|tempo|jaeger|zipkin|mysql|postgres|cloudwatch|zabbix|clickhouse/i;

/** Maps data source variables to their plugin. */
export type Plugins = ReadonlyMap<string, string>;

export function pluginsOf(model: Fields): Plugins {
  const variables = items(fields(model.templating).list).filter(({ type }) => type === "datasource");
  return new Map(variables.map(({ name, query }) => [text(name) ?? "", text(query) ?? "prometheus"]));
}

export function hindranceOf(panel: Fields, plugins: Plugins): Hindrance | undefined {
  const type = text(panel.type) ?? "";
  if (type === "" && panel.libraryPanel) return { why: "library" };
  if (drawingOf(type) === undefined) return { why: "type", name: type };
  if (type === "text") return undefined;
  const shown = items(panel.targets).filter(({ hide }) => hide !== true);
  const found = shown.map(({ datasource }) => foreign(datasource ?? panel.datasource, plugins));
  return found.find((hindrance) => hindrance !== undefined);
}

/** The data source used instead of Prometheus, if any. */
function foreign(source: unknown, plugins: Plugins): Hindrance | undefined {
  const plugin = text(fields(source).type) ?? "";
  const name = text(source) ?? text(fields(source).uid) ?? "";
  if (name === "-- Mixed --") return undefined;
  if (name === "-- Dashboard --") return { why: "other_panel" };
  if (name === "-- Grafana --" || name === "grafana") return { why: "source", name: "Grafana" };
  if (plugin !== "" && !speakPromql.includes(plugin)) return { why: "source", name: plugin };
  const variable = /^(?:\$(\w+)|\$\{(\w+)(?::\w+)?\}|\[\[(\w+)(?::\w+)?\]\])$/.exec(name);
  if (variable) {
    const chosen = plugins.get(variable.slice(1).find(Boolean) ?? "") ?? "prometheus";
    return speakPromql.includes(chosen) ? undefined : { why: "source", name: chosen };
  }
  const isOther = plugin === "" && others.test(name) && !/prom/i.test(name);
  return isOther ? { why: "source", name } : undefined;
}

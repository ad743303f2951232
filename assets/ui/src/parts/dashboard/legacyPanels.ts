/**
 * Panels of Grafana 6 and before (`graph`, `singlestat`, the old `table`) in the words of today's.
 * Most dashboards that exporters come with still have them.
 */
import { type Fields, fields, items, list, number, text } from "./json";

export function upgraded(panel: Fields): Fields {
  switch (panel.type) {
    case "graph":
      return ofGraph(panel);
    case "singlestat":
      return ofSinglestat(panel);
    case "table":
    case "table-old":
      return panel.styles === undefined ? { ...panel, type: "table" } : ofTable(panel);
    case "text":
      return panel.options === undefined
        ? { ...panel, options: { mode: panel.mode ?? "markdown", content: panel.content } }
        : panel;
    default:
      return panel;
  }
}

/** `property: value` pairs of an override; those without a value are left out. */
function properties(values: Fields): Fields[] {
  return Object.entries(values).flatMap(([id, value]) => (value === undefined ? [] : [{ id, value }]));
}

const matcher = (alias: string): Fields =>
  /^\/.*\/$/.test(alias) ? { id: "byRegexp", options: alias } : { id: "byName", options: alias };

function ofGraph(panel: Fields): Fields {
  const [axis = {}] = items(panel.yaxes);
  const legend = fields(panel.legend);
  const calcs = Object.entries({ current: "lastNotNull", avg: "mean", min: "min", max: "max", total: "sum" });
  const coloured = Object.entries(fields(panel.aliasColors)).map(([alias, fixedColor]) => ({
    matcher: { id: "byName", options: alias },
    properties: [{ id: "color", value: { mode: "fixed", fixedColor } }],
  }));
  const levels = items(panel.thresholds).flatMap(({ value, colorMode, lineColor }) => {
    const known = { critical: "red", warning: "orange", ok: "green" }[String(colorMode)];
    return number(value) === undefined ? [] : [{ value, color: known ?? text(lineColor) ?? "red" }];
  });
  return {
    ...panel,
    type: "timeseries",
    fieldConfig: {
      defaults: {
        unit: axis.format,
        decimals: panel.decimals ?? axis.decimals,
        min: axis.min,
        max: axis.max,
        custom: {
          drawStyle: panel.bars === true ? "bars" : panel.lines === false ? "points" : "line",
          lineWidth: panel.linewidth,
          fillOpacity: (number(panel.fill) ?? 0) * 10,
          lineInterpolation: panel.steppedLine === true ? "stepAfter" : "linear",
          stacking: {
            mode: panel.stack === true ? (panel.percentage === true ? "percent" : "normal") : "none",
          },
          thresholdsStyle: { mode: levels.length > 0 ? "line" : "off" },
        },
        ...(levels.length > 0
          ? { thresholds: { mode: "absolute", steps: [{ value: null, color: "transparent" }, ...levels] } }
          : {}),
      },
      overrides: [...coloured, ...items(panel.seriesOverrides).map(ofSeriesOverride)],
    },
    options: {
      legend: {
        showLegend: legend.show !== false,
        displayMode: legend.alignAsTable === true ? "table" : "list",
        placement: legend.rightSide === true ? "right" : "bottom",
        calcs:
          legend.values === true ? calcs.flatMap(([old, calc]) => (legend[old] === true ? [calc] : [])) : [],
      },
    },
  };
}

function ofSeriesOverride(override: Fields): Fields {
  const { color, fill, linewidth, stack, bars, transform, dashes } = override;
  return {
    matcher: matcher(text(override.alias) ?? ""),
    properties: properties({
      color: text(color) ? { mode: "fixed", fixedColor: color } : undefined,
      "custom.fillOpacity": number(fill) === undefined ? undefined : (number(fill) ?? 0) * 10,
      "custom.lineWidth": number(linewidth),
      "custom.stacking": stack === false ? { mode: "none" } : undefined,
      "custom.drawStyle": bars === true ? "bars" : undefined,
      "custom.transform": text(transform),
      "custom.lineStyle": dashes === true ? { fill: "dash" } : undefined,
    }),
  };
}

const calcs: Record<string, string> = {
  avg: "mean",
  current: "lastNotNull",
  total: "sum",
  first: "firstNotNull",
  min: "min",
  max: "max",
  delta: "delta",
  diff: "diff",
  range: "range",
  name: "lastNotNull",
};

/** `50,80` with three colours: what is below, between and above. */
function steps(thresholds: unknown, colors: unknown): Fields[] {
  const values = (Array.isArray(thresholds) ? thresholds : String(thresholds ?? "").split(",")).flatMap(
    (value) => number(value) ?? [],
  );
  const colours = list(colors);
  return colours
    .slice(0, values.length + 1)
    .map((color, at) => ({ color, value: at === 0 ? null : values[at - 1] }));
}

/** Texts for values and ranges, as they were kept apart. */
function mappings({ valueMaps, rangeMaps }: Fields): Fields[] {
  const values = items(valueMaps).map(({ value, text }) =>
    value === "null"
      ? { type: "special", options: { match: "null", result: { text } } }
      : { type: "value", options: { [String(value)]: { text } } },
  );
  const ranges = items(rangeMaps).map(({ from, to, text }) => ({
    type: "range",
    options: { from: number(from) ?? null, to: number(to) ?? null, result: { text } },
  }));
  return [...values, ...ranges];
}

function ofSinglestat(panel: Fields): Fields {
  const gauge = fields(panel.gauge);
  const coloured = panel.colorValue === true || panel.colorBackground === true || gauge.show === true;
  return {
    ...panel,
    type: gauge.show === true ? "gauge" : "stat",
    fieldConfig: {
      defaults: {
        unit: panel.format,
        decimals: panel.decimals,
        noValue: panel.nullText,
        min: gauge.show === true ? gauge.minValue : undefined,
        max: gauge.show === true ? gauge.maxValue : undefined,
        mappings: mappings(panel),
        ...(coloured
          ? { thresholds: { mode: "absolute", steps: steps(panel.thresholds, panel.colors) } }
          : {}),
      },
      overrides: [],
    },
    options: {
      reduceOptions: { calcs: [calcs[String(panel.valueName)] ?? "mean"] },
      colorMode: panel.colorBackground === true ? "background" : "value",
      graphMode: fields(panel.sparkline).show === true ? "area" : "none",
      textMode: panel.valueName === "name" ? "name" : "auto",
      around: [panel.prefix, panel.postfix].map((part) => text(part) ?? ""),
    },
  };
}

/** Columns had styles, by patterns of their names. The first that fits counts, so it comes last. */
function ofTable(panel: Fields): Fields {
  const overrides = items(panel.styles).map((style) => ({
    matcher: matcher(text(style.pattern) ?? ""),
    properties: properties({
      displayName: text(style.alias),
      unit: style.type === "date" ? "dateTimeAsIso" : text(style.unit),
      decimals: number(style.decimals),
      "custom.hidden": style.type === "hidden" ? true : undefined,
      mappings: items(style.valueMaps).length > 0 ? mappings(style) : undefined,
      ...(text(style.colorMode)
        ? {
            thresholds: { mode: "absolute", steps: steps(style.thresholds, style.colors) },
            "custom.cellOptions": { type: style.colorMode === "value" ? "color-text" : "color-background" },
          }
        : {}),
    }),
  }));
  const { styles: _, columns: shown, transform, ...rest } = panel;
  const columns = items(shown).flatMap(({ value }) => calcs[String(value)] ?? []);
  return {
    ...rest,
    type: "table",
    fieldConfig: { defaults: {}, overrides: overrides.reverse() },
    options: {},
    transformations: ofTransform(transform, columns),
  };
}

function ofTransform(transform: unknown, reducers: readonly string[]): Fields[] {
  if (transform === "timeseries_aggregations")
    return [{ id: "reduce", options: { reducers: reducers.length > 0 ? reducers : ["mean"] } }];
  if (transform === "timeseries_to_columns") return [{ id: "joinByField", options: { byField: "Time" } }];
  if (transform === "timeseries_to_rows") return [{ id: "seriesToRows", options: {} }];
  return transform === "table" ? [{ id: "merge", options: {} }] : [];
}

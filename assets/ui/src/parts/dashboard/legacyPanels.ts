/**
 * Converts panels of Grafana 6 and earlier (`graph`, `singlestat`, the old `table`) to the current model. Most
 * exporters' dashboards still use them.
 */
import { type Fields, fields, items, list, number, text, within } from "./json";

export function upgraded(panel: Fields): Fields {
  switch (panel.type) {
    case "graph":
      return ofGraph(panel);
    case "singlestat":
      return ofSinglestat(panel);
    case "table":
    case "table-old":
      return panel.styles === undefined ? { ...panel, type: "table" } : ofTable(panel);
    case "stat":
    case "gauge":
    case "bargauge":
      return ofFieldOptions(panel);
    case "grafana-piechart-panel":
      return ofPiePlugin(panel);
    case "heatmap":
      return ofHeatmap(panel);
    case "text":
      return ofText(panel);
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

/** Grafana 6 kept the calculation and the field's settings among the options. */
function ofFieldOptions(panel: Fields): Fields {
  const { fieldOptions, ...options } = fields(panel.options);
  if (fieldOptions === undefined || options.reduceOptions !== undefined) return panel;
  const { defaults, thresholds, mappings, ...reduceOptions } = fields(fieldOptions);
  const all = {
    thresholds,
    mappings,
    ...fields(defaults),
    ...fields(within(panel, "fieldConfig", "defaults")),
  };
  const levels = Array.isArray(all.thresholds) ? { steps: all.thresholds } : all.thresholds;
  return {
    ...panel,
    fieldConfig: { ...fields(panel.fieldConfig), defaults: { ...all, thresholds: levels } },
    options: { ...options, reduceOptions },
  };
}

/** The old fields are dropped: Grafana would prefer them to a text that was edited here. */
function ofText({ content, mode, ...panel }: Fields): Fields {
  const options = fields(panel.options);
  if (options.content !== undefined) return panel;
  return { ...panel, options: { ...options, mode: mode ?? options.mode ?? "markdown", content } };
}

/** The unit of a heatmap's rows belongs to its axis. */
function ofHeatmap(panel: Fields): Fields {
  const config = fields(panel.fieldConfig);
  const unit = within(panel, "options", "yAxis", "unit") ?? within(panel, "yAxis", "format");
  return {
    ...panel,
    fieldConfig: { ...config, defaults: { unit, ...fields(config.defaults) } },
    options: { calculate: panel.dataFormat === "timeseries", ...fields(panel.options) },
  };
}

function ofAliasColors({ aliasColors }: Fields): Fields[] {
  return Object.entries(fields(aliasColors)).map(([alias, fixedColor]) => ({
    matcher: { id: "byName", options: alias },
    properties: [{ id: "color", value: { mode: "fixed", fixedColor } }],
  }));
}

function ofPiePlugin(panel: Fields): Fields {
  return {
    ...panel,
    type: "piechart",
    fieldConfig: {
      defaults: { unit: panel.format, decimals: panel.decimals },
      overrides: ofAliasColors(panel),
    },
    options: { reduceOptions: { calcs: [calcs[String(panel.valueName)] ?? "lastNotNull"] } },
  };
}

function ofGraph(panel: Fields): Fields {
  const [axis = {}, rightAxis = {}] = items(panel.yaxes);
  const config = fields(panel.fieldConfig);
  const legend = fields(panel.legend);
  const calcs = Object.entries({ current: "lastNotNull", avg: "mean", min: "min", max: "max", total: "sum" });
  const unlisted = Object.entries({ hideZero: "allIsZero", hideEmpty: "allIsNull" })
    .filter(([option]) => legend[option] === true)
    .map(([, reducer]) => ({
      matcher: { id: "byValue", options: { reducer } },
      properties: properties({ "custom.hideFrom.legend": true }),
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
        ...fields(config.defaults),
        nullValueMode: panel.nullPointMode,
        unit: within(config, "defaults", "unit") ?? axis.format,
        decimals: panel.decimals ?? axis.decimals,
        min: axis.min,
        max: axis.max,
        custom: {
          drawStyle: panel.bars === true ? "bars" : panel.lines === false ? "points" : "line",
          lineWidth: panel.linewidth,
          fillOpacity: panel.bars === true ? 100 : (number(panel.fill) ?? 0) * 10,
          spanNulls: panel.nullPointMode === "connected",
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
      overrides: [
        ...items(config.overrides),
        ...ofAliasColors(panel),
        ...unlisted,
        ...items(panel.seriesOverrides).map((override) => ofSeriesOverride(override, rightAxis)),
      ],
    },
    options: {
      legend: {
        showLegend: legend.show !== false,
        displayMode: legend.alignAsTable === true ? "table" : "list",
        placement: legend.rightSide === true ? "right" : "bottom",
        calcs:
          legend.values === true ? calcs.flatMap(([old, calc]) => (legend[old] === true ? [calc] : [])) : [],
        sortBy: { current: "Last *", avg: "Mean", min: "Min", max: "Max", total: "Total" }[
          String(legend.sort)
        ],
        sortDesc: legend.sortDesc,
      },
    },
  };
}

function ofSeriesOverride(override: Fields, rightAxis: Fields): Fields {
  const { color, fill, linewidth, stack, bars, lines, points, transform, dashes } = override;
  const { format = null, min = null, max = null } = rightAxis;
  const isLine = bars === false || lines === true;
  return {
    matcher: matcher(text(override.alias) ?? ""),
    properties: properties({
      color: text(color) ? { mode: "fixed", fixedColor: color } : undefined,
      "custom.fillOpacity": number(fill) === undefined ? undefined : (number(fill) ?? 0) * 10,
      "custom.lineWidth": number(linewidth),
      "custom.stacking":
        stack === undefined ? undefined : { mode: stack ? "normal" : "none", group: text(stack) },
      "custom.drawStyle":
        bars === true ? "bars" : lines === false && points === true ? "points" : isLine ? "line" : undefined,
      "custom.hideFrom.legend": override.legend === false ? true : undefined,
      "custom.hideFrom.viz": override.hiddenSeries === true ? true : undefined,
      nullValueMode: text(override.nullPointMode),
      ...(override.yaxis === 2 ? { unit: format, min, max, "custom.axisPlacement": "right" } : {}),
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
  count: "count",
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

/** Texts for values or for ranges: both lists are saved, and `mappingType` says which one is in use. */
function mappings({ mappingType, valueMaps, rangeMaps }: Fields): Fields[] {
  const ofNull = (text: unknown) => ({ type: "special", options: { match: "null", result: { text } } });
  if (mappingType === 2) {
    return items(rangeMaps).map(({ from, to, text }) =>
      from === "null" && to === "null"
        ? ofNull(text)
        : { type: "range", options: { from, to, result: { text } } },
    );
  }
  return items(valueMaps).map(({ value, text }) =>
    value === "null" ? ofNull(text) : { type: "value", options: { [String(value)]: { text } } },
  );
}

function ofSinglestat(panel: Fields): Fields {
  const gauge = fields(panel.gauge);
  const isTable = items(panel.targets).some(({ format }) => format === "table");
  const coloured = panel.colorValue === true || panel.colorBackground === true || gauge.show === true;
  // It made "hours" of Grafana's "hour", and would make "hs" of our "h".
  const isPlural = panel.format === "s" && panel.postfix === "s";
  return {
    ...panel,
    type: gauge.show === true ? "gauge" : "stat",
    fieldConfig: {
      defaults: {
        unit: panel.format,
        decimals: panel.decimals,
        noValue: panel.nullText,
        nullValueMode: panel.nullPointMode,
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
      reduceOptions: {
        calcs: [calcs[String(panel.valueName)] ?? "mean"],
        fields: isTable ? panel.tableColumn : undefined,
      },
      colorMode: panel.colorBackground === true ? "background" : "value",
      graphMode: fields(panel.sparkline).show === true ? "area" : "none",
      textMode: panel.valueName === "name" ? "name" : "auto",
      around: [panel.prefix, isPlural ? "" : panel.postfix].map((part) => text(part) ?? ""),
    },
  };
}

/** Columns had styles, by patterns of their names. Only the first that fits counts: it comes last and sets everything. */
function ofTable(panel: Fields): Fields {
  const overrides = items(panel.styles).map((style) => ({
    matcher: matcher(text(style.pattern) ?? ""),
    properties: properties({
      displayName: text(style.alias) ?? null,
      unit:
        (style.type === "date" ? "dateTimeAsIso" : style.type === "string" ? "none" : text(style.unit)) ??
        null,
      decimals: (style.type === "string" ? undefined : number(style.decimals)) ?? null,
      "custom.hidden": style.type === "hidden",
      mappings: style.type === "string" ? mappings(style) : [],
      thresholds: { mode: "absolute", steps: steps(style.thresholds, style.colors) },
      "custom.cellOptions": {
        type: !text(style.colorMode)
          ? "auto"
          : style.colorMode === "value"
            ? "color-text"
            : "color-background",
      },
    }),
  }));
  const { styles: _, columns: shown, transform, ...rest } = panel;
  const columns = items(shown).flatMap(({ value }) => calcs[String(value)] ?? []);
  return {
    ...rest,
    type: "table",
    fieldConfig: { defaults: {}, overrides: overrides.reverse() },
    options: { sortBy: [{ index: within(panel, "sort", "col"), desc: within(panel, "sort", "desc") }] },
    transformations: [...items(panel.transformations), ...ofTransform(transform, columns)],
  };
}

function ofTransform(transform: unknown, reducers: readonly string[]): Fields[] {
  if (transform === "timeseries_aggregations")
    return [
      { id: "reduce", options: { reducers: reducers.length > 0 ? reducers : ["mean"] } },
      // The styles use the old names of the columns.
      { id: "organize", options: { renameByName: { Field: "Metric", "Last *": "Current", Mean: "Avg" } } },
    ];
  if (transform === "timeseries_to_columns") return [{ id: "joinByField", options: { byField: "Time" } }];
  if (transform === "timeseries_to_rows") return [{ id: "seriesToRows", options: {} }];
  return transform === "table" ? [{ id: "merge", options: {} }] : [];
}

// biome-ignore-all lint/suspicious/noTemplateCurlyInString: dashboards write their variables like this
import { describe, expect, it } from "vitest";
import { tablesOf } from "./cells";
import { colourOf } from "./colour";
import { drawnOf } from "./drawn";
import { type Answered, framesOf } from "./frames";
import { heatOf } from "./heat";
import type { Fields } from "./json";
import { graphOf, legendOf, listedOf } from "./lines";
import { panelOf } from "./panel";
import { pluginsOf } from "./source";
import { meaningsOf, tracksOf } from "./timeline";
import { writer } from "./units";
import { endsOf, singlesOf, stretchesOf } from "./values";

const read = (raw: Fields) => panelOf({ targets: [{ expr: "x", legendFormat: "{{a}}" }], ...raw }, new Map());
const result = (...lines: [Record<string, string>, (number | null)[]][]): Answered => ({
  series: lines.map(([labels, values]) => ({ labels, values: values.map((value, at) => [at * 10, value]) })),
});
function drawn(raw: Fields, answered: Answered) {
  const panel = read(raw);
  const frames = panel.queries.flatMap((query) => framesOf(query, answered, false, "Value"));
  return { panel, drawn: drawnOf(panel, frames, {}, "en") };
}

describe("a panel", () => {
  it("says why it cannot be drawn, as the server does", () => {
    const plugins = pluginsOf({
      templating: { list: [{ type: "datasource", name: "logs", query: "loki" }] },
    });
    const why = (raw: Fields) => panelOf(raw, plugins).hindrance;
    const asks = (datasource: unknown) => ({ type: "stat", datasource, targets: [{ expr: "up" }] });
    expect(why({ type: "geomap" })).toEqual({ why: "type", name: "geomap" });
    expect(why({ type: "constructor" })?.why).toBe("type");
    expect(why(asks({ type: "loki", uid: "x" }))).toEqual({ why: "source", name: "loki" });
    expect(why(asks("${logs}"))).toEqual({ why: "source", name: "loki" });
    expect(why(asks("-- Dashboard --"))).toEqual({ why: "other_panel" });
    expect(why({ libraryPanel: { uid: "x" } })).toEqual({ why: "library" });
    for (const fine of [null, "My Prometheus", "$ds", "-- Mixed --", { type: "prometheus", uid: "x" }])
      expect(why(asks(fine))).toBeUndefined();
    expect(why({ type: "text", datasource: "-- Grafana --" })).toBeUndefined();
  });

  it("of old reads as one of today", () => {
    const graph = drawn(
      {
        type: "graph",
        stack: true,
        fill: 3,
        yaxes: [{ format: "bytes", min: 0 }, {}],
        legend: { show: true, values: true, current: true, max: true, alignAsTable: true },
        aliasColors: { one: "#ff0000" },
        thresholds: [{ value: 5, colorMode: "critical" }],
      },
      result([{ a: "one" }, [1, 2]], [{ a: "two" }, [3, null]]),
    );
    const { axes, lines } = graphOf(graph.drawn);
    expect(axes).toMatchObject([{ min: 0, levels: [{ value: 5, colour: colourOf("red") }] }]);
    expect(lines.every(({ stack }) => stack !== undefined)).toBe(true);
    expect(lines.map(({ name, own, fill }) => [name, own, fill])).toEqual([
      ["one", "#ff0000", 0.3],
      ["two", undefined, 0.3],
    ]);
    expect(axes[0]?.unit.write(2048)).toBe("2 KiB");
    expect(legendOf(graph.panel.options)).toEqual({
      isShown: true,
      isTable: true,
      isRight: false,
      calcs: ["lastNotNull", "max"],
      isDescending: false,
    });

    const old = {
      type: "singlestat",
      format: "percent",
      valueName: "current",
      colorValue: true,
      thresholds: "50,80",
      // Grafana saved this with every singlestat.
      mappingType: 1,
      rangeMaps: [{ from: "null", to: "null", text: "N/A" }],
    };
    const stat = drawn({ ...old, colors: ["green", "orange", "red"] }, result([{ a: "one" }, [10, 60]]));
    expect(singlesOf(stat.drawn, stat.panel.options)).toMatchObject([
      { name: "one", text: "60 %", colour: colourOf("orange") },
    ]);
  });

  it("sorts its legend by the column that it names", () => {
    const three = result([{ a: "none" }, [null]], [{ a: "low" }, [1, 2]], [{ a: "high" }, [9, 0]]);
    const names = (raw: Fields) => {
      const graph = drawn(raw, three);
      return listedOf(graphOf(graph.drawn).lines, legendOf(graph.panel.options)).map(({ name }) => name);
    };
    expect(names({ type: "timeseries" })).toEqual(["none", "low", "high"]);
    expect(names({ type: "timeseries", options: { legend: { sortBy: "Max" } } })).toEqual([
      "low",
      "high",
      "none",
    ]);
    expect(names({ type: "graph", legend: { sort: "avg", sortDesc: true } })).toEqual([
      "high",
      "low",
      "none",
    ]);
  });

  it("rounds values to its decimals, but not the marks of its axis", () => {
    const graph = drawn(
      { type: "graph", decimals: 0, yaxes: [{ format: "short" }] },
      result([{ a: "x" }, [7]]),
    );
    const { axes, lines } = graphOf(graph.drawn);
    expect([axes[0]?.unit.write(2.5), lines[0]?.config.write(2.5)]).toEqual(["2.5", "3"]);
  });

  it("of old puts no plural ending on a unit of time", () => {
    const around = (format: string) => read({ type: "singlestat", format, postfix: "s" }).options.around;
    expect([around("s"), around("none")]).toEqual([
      ["", ""],
      ["", "s"],
    ]);
  });

  it("of the old pie plugin is a pie chart", () => {
    const pie = drawn({ type: "grafana-piechart-panel", valueName: "total" }, result([{ a: "x" }, [1, 2]]));
    expect(pie.panel.drawing).toBe("pie");
    expect(singlesOf(pie.drawn, pie.panel.options)).toMatchObject([{ name: "x", value: 3 }]);
  });

  it("has an axis for each unit, the second one on the right", () => {
    const two = result([{ a: "b" }, [1]], [{ a: "t" }, [2]]);
    const override = { matcher: { id: "byName", options: "t" }, properties: [{ id: "unit", value: "s" }] };
    for (const raw of [
      { type: "timeseries", fieldConfig: { defaults: { unit: "bytes", min: 0 }, overrides: [override] } },
      {
        type: "graph",
        yaxes: [{ format: "bytes" }, { format: "s" }],
        seriesOverrides: [{ alias: "t", yaxis: 2 }],
      },
    ]) {
      const { axes, lines } = graphOf(drawn(raw, two).drawn);
      expect(axes.map(({ unit, isRight }) => [unit.write(2), isRight])).toEqual([
        ["2 B", false],
        ["2 s", true],
      ]);
      expect(lines.map(({ axis }) => axis)).toEqual([0, 1]);
    }
  });

  it("matches overrides by the name before any renaming, and by value", () => {
    const overrides = [
      {
        matcher: { id: "byName", options: "D" },
        properties: [
          { id: "displayName", value: "Disk" },
          { id: "unit", value: "s" },
        ],
      },
      { matcher: { id: "byRegexp", options: "/Val/" }, properties: [{ id: "unit", value: "bytes" }] },
      {
        matcher: { id: "byValue", options: { reducer: "allIsZero" } },
        properties: [{ id: "decimals", value: 1 }],
      },
    ];
    const stat = drawn(
      { type: "stat", fieldConfig: { overrides } },
      result([{ a: "D" }, [2]], [{ a: "Z" }, [0]]),
    );
    expect(singlesOf(stat.drawn, {}).map(({ name, text }) => `${name} ${text}`)).toEqual([
      "Disk 2 s",
      "Z 0.0",
    ]);
  });

  const ofRows = { targets: [{ expr: "x", format: "table", instant: true }] };
  const twoRows = {
    samples: [
      { labels: { a: "x" }, values: ["25"] },
      { labels: { a: "y" }, values: ["50"] },
    ],
    at: 1,
  };
  function tableOf(raw: Fields) {
    const table = drawn({ type: "table", ...ofRows, ...raw }, twoRows);
    return tablesOf(table.drawn, { series: "", value: "" }, table.panel.options)[0];
  }

  it("gives a column of an old table only the first style that fits", () => {
    const styles = [
      { pattern: "Value", alias: "Size", type: "number", unit: "bytes" },
      { pattern: "/.*/", alias: "", type: "hidden", decimals: 2 },
    ];
    expect(tableOf({ styles, transform: "table", sort: { col: 2, desc: true } })).toMatchObject({
      head: [{ title: "Size" }],
      rows: [[{ text: "50 B" }], [{ text: "25 B" }]],
    });
  });

  it("shows a table's times as dates, whatever unit its numbers have", () => {
    const timeOf = (raw: Fields) => tableOf(raw)?.rows[0]?.[0]?.text;
    const inUnit = (unit: string) => writer(unit, undefined, "en")(twoRows.at * 1000);
    const styles = [{ pattern: "/.*/", type: "number", unit: "short", decimals: 2 }];
    expect(timeOf({ styles, transform: "table" })).toBe(inUnit("dateTimeAsIso"));
    expect(timeOf({ fieldConfig: { defaults: { unit: "bytes" } } })).toBe(inUnit("dateTimeAsIso"));
    expect(timeOf({ fieldConfig: { defaults: { unit: "dateTimeFromNow" } } })).toBe(
      inUnit("dateTimeFromNow"),
    );
  });

  it("sorts a table, and gives its gauge cells a bar", () => {
    const defaults = { unit: "percent", custom: { cellOptions: { type: "gauge" } } };
    const table = tableOf({
      fieldConfig: { defaults },
      options: { sortBy: [{ displayName: "Value", desc: true }] },
    });
    expect(table?.rows.map((row) => row.at(-1)?.share)).toEqual([0.5, 0.25]);
  });

  it("has a bar for every row of a bar chart, and for every point of its series", () => {
    const rows = drawn({ type: "barchart", ...ofRows }, twoRows);
    expect(singlesOf(rows.drawn, rows.panel.options)).toMatchObject([
      { name: "x", value: 25 },
      { name: "y", value: 50 },
    ]);
    const series = drawn({ type: "barchart" }, result([{ a: "x" }, [1, 2]]));
    expect(series.panel.drawing).toBe("timeseries");
    expect(graphOf(series.drawn).lines).toMatchObject([{ shape: "bars" }]);
  });

  it("puts a gauge's values and steps on its scale", () => {
    const steps = [
      { color: "green", value: null },
      { color: "red", value: 0.5 },
    ];
    const { drawn: gauge } = drawn(
      { type: "gauge", fieldConfig: { defaults: { unit: "percentunit", thresholds: { steps } } } },
      result([{ a: "x" }, [0.25]]),
    );
    const singles = singlesOf(gauge, {});
    const ends = { min: 0, max: 1 };
    expect(singles.map(({ config }) => endsOf(config, singles))).toEqual([ends]);
    const [single] = singles;
    expect(single && stretchesOf(single.config, ends).map(({ from, to }) => [from, to])).toEqual([
      [0, 0.5],
      [0.5, 1],
    ]);
  });

  it("tells states by their runs, with gaps where nothing was measured", () => {
    const mappings = [{ type: "value", options: { "0": { text: "down" }, "1": { text: "up" } } }];
    const { drawn: states } = drawn(
      { type: "state-timeline", fieldConfig: { defaults: { mappings } } },
      result([{ a: "x" }, [1, 1, null, 0, 1]]),
    );
    const tracks = tracksOf(states, true);
    expect(tracks[0]?.runs.map(({ from, to, text }) => [from, to, text])).toEqual([
      [0, 20, "up"],
      [30, 40, "down"],
      [40, 50, "up"],
    ]);
    expect(meaningsOf(tracks).map(({ text }) => text)).toEqual(["up", "down"]);
  });

  it("counts in buckets, each without the smaller ones", () => {
    const { drawn: heat } = drawn(
      { type: "heatmap", targets: [{ expr: "x", legendFormat: "{{le}}" }] },
      result([{ le: "+Inf" }, [9, 9]], [{ le: "0.1" }, [2, 0]], [{ le: "1" }, [5, 4]]),
    );
    const { rows, counts, most } = heatOf(heat, false);
    expect(rows).toEqual(["0.1", "1", "∞"]);
    expect(counts).toEqual([
      [2, 0],
      [3, 4],
      [4, 5],
    ]);
    expect(most).toBe(5);
    const { drawn: two } = drawn(
      { type: "heatmap", targets: [{ expr: "x" }] },
      result(
        [{ le: "1", a: "x" }, [1]],
        [{ le: "2", a: "x" }, [3]],
        [{ le: "1", a: "y" }, [5]],
        [{ le: "2", a: "y" }, [5]],
      ),
    );
    expect(heatOf(two, false).counts).toEqual([[6], [2]]);
    expect(
      heatOf(heat, true)
        .counts.flat()
        .reduce((sum, count) => sum + count),
    ).toBe(6);
  });

  it("is a table of rows, or of series with their last value", () => {
    const words = { series: "Series", value: "Value" };
    const hide = {
      matcher: { id: "byName", options: "Time" },
      properties: [{ id: "custom.hidden", value: true }],
    };
    const raw = { type: "table", fieldConfig: { defaults: {}, overrides: [hide] } };
    const samples = { samples: [{ labels: { a: "x" }, values: ["7"] }], at: 1 };
    const rows = drawn({ ...raw, targets: [{ expr: "x", format: "table", instant: true }] }, samples);
    expect(tablesOf(rows.drawn, words)[0]).toMatchObject({
      head: [{ title: "a" }, { title: "Value", isNumber: true }],
      rows: [[{ text: "x" }, { text: "7" }]],
      total: 1,
    });
    const { drawn: series } = drawn(raw, result([{ a: "x" }, [1, 2, null]]));
    expect(tablesOf(series, words)[0]?.rows).toMatchObject([[{ text: "x" }, { text: "2" }]]);
  });

  it("has what several queries say of the same thing in one row", () => {
    const targets = ["x", "y"].map((expr, at) => ({ refId: "AB"[at], expr, format: "table", instant: true }));
    const panel = read({ type: "table", targets });
    const answered = { samples: [{ labels: { a: "x" }, values: ["3"] }], at: 1 };
    const frames = panel.queries.flatMap((query) => framesOf(query, answered, true, "Value"));
    const rows = tablesOf(drawnOf(panel, frames, {}, "en"), { series: "Series", value: "Value" }).flatMap(
      ({ rows }) => rows,
    );
    expect(rows.map((row) => row.slice(1).map(({ text }) => text))).toEqual([["x", "3", "3"]]);
  });

  it("says what is infinite, and puts it on no scale", () => {
    const { drawn: ratio } = drawn({ type: "stat" }, result([{ a: "x" }, [0.5, Number.POSITIVE_INFINITY]]));
    const singles = singlesOf(ratio, {});
    expect(singles.map(({ text }) => text)).toEqual(["∞"]);
    expect(singles.map(({ config }) => endsOf(config, singles))).toEqual([{ min: 0, max: 1 }]);

    const raw = { type: "table", targets: [{ expr: "x", format: "table", instant: true }] };
    const samples = [
      { labels: { a: "x" }, values: ["-Inf"] },
      { labels: { a: "y" }, values: ["NaN"] },
    ];
    const { drawn: table } = drawn(raw, { samples, at: 1 });
    const rows = tablesOf(table, { series: "Series", value: "Value" }).flatMap(({ rows }) => rows);
    expect(rows.map((row) => row.slice(1).map(({ text }) => text))).toEqual([
      ["x", "-∞"],
      ["y", ""],
    ]);
  });
});

// biome-ignore-all lint/suspicious/noTemplateCurlyInString: dashboards write their variables like this
import { describe, expect, it } from "vitest";
import { calculated } from "./calc";
import { colourOf, contrast, inked, inkOn, onScale } from "./colour";
import { configOf, renamed, told } from "./config";
import type { Field, Frame } from "./frames";
import { writer } from "./units";

const written = (value: number, unit?: string, decimals?: number) => writer(unit, decimals, "en")(value);

describe("a number", () => {
  it("reads in its unit", () => {
    for (const [value, unit, text] of [
      [1536, "bytes", "1.5 KiB"],
      [2 ** 31, "kbytes", "2 TiB"],
      [1_500_000, "Bps", "1.5 MB/s"],
      [12_345, "bps", "12.3 kbit/s"],
      [0.1234, "percentunit", "12.3 %"],
      [45, "percent", "45 %"],
      [90_000, "s", "1.04 d"],
      [250, "ms", "250 ms"],
      [90_061, "dtdurations", "1d 1h"],
      [12_345, "none", "12345"],
      [12_345, "short", "12.3K"],
      [5.43219, undefined, "5.432"],
      [1200, "currencyEUR", "€1.2K"],
      [7, "suffix: cats", "7 cats"],
      [7, "knots", "7 knots"],
      [255, "hex0x", "0xFF"],
      [0, "bytes", "0 B"],
    ] as const)
      expect(written(value, unit)).toBe(text);
    expect(written(0.5, "percentunit", 2)).toBe("50.00 %");
    expect(written(Number.NaN, "bytes")).toBe("NaN");
    expect(written(1e300, "dateTimeAsIso")).toBe("1e+300");
  });

  it("stands for many", () => {
    const values = [null, 4, 2, 3, null];
    const results = [
      "lastNotNull",
      "last",
      "first",
      "mean",
      "min",
      "max",
      "sum",
      "count",
      "range",
      "delta",
      "p50",
    ];
    expect(results.map((calc) => calculated(values, calc))).toEqual([3, null, 4, 3, 2, 4, 9, 3, 2, 3, 3]);
    expect(calculated([null, null], "mean")).toBeNull();
    expect(calculated(["a", null, "b"], "lastNotNull")).toBe("b");
  });
});

describe("a colour", () => {
  it("is always plain, whatever people wrote", () => {
    expect(colourOf("#F00")).toBe("#ff0000");
    expect(colourOf("rgba(50, 172, 45, 0.97)")).toBe("#32ac2d");
    expect(colourOf("semi-dark-green")).toMatch(/^#[0-9a-f]{6}$/);
    for (const none of [
      "transparent",
      "text",
      "url(https://x)",
      "red; x",
      "rgba(1,1,1,0)",
      "constructor",
      "",
    ])
      expect(colourOf(none)).toBeUndefined();
  });

  it("can be read as text and behind it", () => {
    for (const name of ["yellow", "light-green", "dark-red", "#8e8e8e", "blue"]) {
      const colour = colourOf(name) ?? "";
      expect(contrast(inked(colour, "light"), "#ffffff")).toBeGreaterThanOrEqual(4.5);
      expect(contrast(inked(colour, "dark"), "#1e2125")).toBeGreaterThanOrEqual(4.5);
      expect(contrast(inkOn(colour), colour)).toBeGreaterThanOrEqual(4.5);
    }
    expect(onScale("continuous-GrYlRd", 1)).toBe(colourOf("red"));
    expect(onScale("thresholds", 1)).toBeUndefined();
  });
});

describe("a field", () => {
  const field: Field = { name: "Value", type: "number", title: "a", labels: { host: "x" }, values: [1] };
  const frame: Frame = { refId: "A", fields: [field] };
  const configs = {
    language: "en",
    defaults: {
      unit: "percent",
      thresholds: {
        steps: [
          { color: "green", value: null },
          { color: "red", value: 80 },
        ],
      },
      mappings: [
        { type: "value", options: { "0": { text: "down", color: "red" } } },
        { type: "range", options: { from: 200, to: null, result: { text: "much" } } },
        { type: "special", options: { match: "null", result: { text: "none" } } },
      ],
    },
    overrides: [
      {
        matcher: { id: "byRegexp", options: "/^a$/" },
        properties: [
          { id: "decimals", value: 1 },
          { id: "custom.stacking.mode", value: "normal" },
          { id: "displayName", value: "Host ${__field.labels.host}" },
        ],
      },
      { matcher: { id: "byName", options: "b" }, properties: [{ id: "unit", value: "s" }] },
    ],
  };

  it("reads as the panel says, and as an override says of it", () => {
    const config = configOf(field, frame, configs);
    expect(config.custom).toEqual({ stacking: { mode: "normal" } });
    expect(renamed(field, frame, configs).title).toBe("Host x");
    const [green, red] = ["green", "red"].map(colourOf);
    expect(told(50, config)).toEqual({ text: "50.0 %", colour: green });
    expect(told(80, config)).toEqual({ text: "80.0 %", colour: red });
    expect(told(0, config)).toEqual({ text: "down", colour: red });
    expect(told(1000, config).text).toBe("much");
    expect(told(null, config).text).toBe("none");
  });
});

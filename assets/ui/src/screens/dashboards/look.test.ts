import { expect, it } from "vitest";
import { drawnOf } from "../../parts/dashboard/drawn";
import { framesOf } from "../../parts/dashboard/frames";
import type { Fields } from "../../parts/dashboard/json";
import { graphOf } from "../../parts/dashboard/lines";
import { panelOf } from "../../parts/dashboard/panel";
import { lookOf } from "./look";

/** A graph of these series; the one named `x` has the properties of `override`. `undefined` is no point. */
function graph(
  defaults: Fields,
  values: Record<string, (number | null | undefined)[]>,
  override: Fields = {},
) {
  const properties = Object.entries(override).map(([id, value]) => ({ id, value }));
  const overrides = [{ matcher: { id: "byName", options: "x" }, properties }];
  const targets = [{ expr: "q", legendFormat: "{{name}}" }];
  const panel = panelOf({ type: "timeseries", targets, fieldConfig: { defaults, overrides } }, new Map());
  const series = Object.entries(values).map(([name, all]) => ({
    labels: { name },
    values: all.flatMap((value, at) => (value === undefined ? [] : [[at, value] as const])),
  }));
  const frames = panel.queries.flatMap((query) => framesOf(query, { series }, false, ""));
  const { axes, lines } = graphOf(drawnOf(panel, frames, {}, "en"));
  const appearance = lookOf(axes, lines);
  return {
    axes,
    lines,
    look: appearance,
    heights: (...hidden: string[]) => appearance.columns(new Set(hidden)).slice(1),
  };
}

const stacked = (mode = "normal") => ({ custom: { stacking: { mode, group: "A" } } });

it("stacks lines, with their gaps, and leaves no room for hidden ones", () => {
  const { look, heights } = graph(stacked(), { a: [1, 2], b: [10, null], c: [100, 200] });
  expect(heights()).toEqual([
    [1, 2],
    [11, null],
    [111, 202],
  ]);
  expect(heights("b")[2]).toEqual([101, 202]);
  expect(look.bands(new Set(["b"]))).toEqual([{ series: [3, 1], dir: -1 }]);
});

it.each([
  { mode: "normal", group: false },
  { mode: "normal", group: "B" },
  { mode: "none", group: "A" },
])("keeps a total with the stacking %j out of the stack of its parts", (stacking) => {
  const { heights } = graph(stacked(), { x: [10], used: [4], free: [6] }, { "custom.stacking": stacking });
  expect(heights()).toEqual([[10], [4], [10]]);
});

it("stacks to shares of the sum", () => {
  const { look, heights } = graph({ ...stacked("percent"), unit: "bytes" }, { a: [1, 0], b: [3, 0] });
  expect(heights()).toEqual([
    [0.25, 0],
    [1, 0],
  ]);
  expect(look.axes).toMatchObject([{ unit: { isShare: true } }]);
});

it("draws a mirrored line below zero in a stack of its own, and keeps its values", () => {
  const { lines, heights } = graph(stacked(), { a: [5], x: [2] }, { "custom.transform": "negative-Y" });
  expect(heights()).toEqual([[5], [-2]]);
  expect(lines[1]?.values).toEqual([[0, 2]]);
});

it("joins the points of a line that has a longer step than the others", () => {
  const values = { x: [2, undefined, 4, undefined, null], fine: [1, 1, 1, 1, 1] };
  expect(graph(stacked(), values).heights()).toEqual([
    [2, 3, 4, null, null],
    [3, 4, 5, 1, 1],
  ]);
  const coarse = (override: Fields) => graph({}, values, override).heights()[0];
  expect(coarse({ "custom.lineInterpolation": "stepAfter" })).toEqual([2, 2, 4, null, null]);
  expect(coarse({ "custom.drawStyle": "bars" })).toEqual([2, null, 4, null, null]);
});

it("extends a low axis around zero to a second mark", () => {
  const range = (unit: string, usual: [number, number]) => {
    const { axes, lines } = graph({ unit }, { a: [1] });
    return lookOf(axes, lines, true).axes[0]?.range?.(usual);
  };
  expect(range("bps", [-17, 18])).toEqual([-17, 20]);
  expect(range("bytes", [-100, 3])).toEqual([-128, 3]);
  expect(range("bps", [0, 18])).toEqual([0, 18]);
});

it("marks only whole numbers on an axis of yes and no", () => {
  expect(graph({ unit: "bool_yes_no" }, { a: [1] }).axes[0]?.unit.marks?.[0]).toBe(1);
});

const rangeOf = (defaults: Fields, usual: [number, number]) =>
  graph(defaults, { a: [1] }).look.axes[0]?.range?.(usual);

it("begins at zero where heights are amounts", () => {
  expect(rangeOf(stacked(), [0.9, 1.1])).toEqual([0, 1.1]);
  expect(rangeOf({}, [0.9, 1.1])).toEqual([0.9, 1.1]);
});

it("leaves an axis as it is where its set end is too near to the values", () => {
  expect(rangeOf({ min: 1 }, [0, 1 + Number.EPSILON])).toEqual([0, 1 + Number.EPSILON]);
  expect(rangeOf({ min: 1 }, [0, 2])).toEqual([1, 2]);
});

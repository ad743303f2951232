import { describe, expect, it } from "vitest";
import type { Chosens } from "./interpolate";
import type { Fields } from "./json";
import { arranged, type Place, placeOf } from "./layout";
import { allPanels, partsOf, withParts } from "./parts";
import { sectionsOf } from "./sections";
import { clockOf, ofClock, panelTime, timeOf } from "./spans";

const at = (x: number, y: number, w: number, h: number): Place => ({ x, y, w, h });
const panel = (id: number, place: Place, more: Fields = {}) => ({
  id,
  type: "stat",
  gridPos: place,
  ...more,
});
const row = (id: number, y: number, more: Fields = {}) => ({
  id,
  type: "row",
  title: `Row ${id}`,
  gridPos: at(0, y, 24, 1),
  panels: [],
  ...more,
});

const model = {
  title: "T",
  panels: [
    row(1, 8),
    panel(2, at(0, 0, 12, 8)),
    panel(3, at(0, 9, 6, 4), { repeat: "host", maxPerRow: 2 }),
    panel(4, at(0, 13, 24, 3)),
    row(5, 16, { collapsed: true, panels: [panel(6, at(0, 17, 24, 5))] }),
  ],
};
const host = { values: ["a", "b", "c"], texts: ["a", "b", "c"], many: true };

describe("a dashboard", () => {
  it("is parts one below the other, and the same model again", () => {
    const parts = partsOf(model);
    expect(parts.map(({ row, panels }) => [row?.id, panels.map(({ id }) => id)])).toEqual([
      [undefined, [2]],
      [1, [3, 4]],
      [5, [6]],
    ]);
    expect(parts[1]?.panels.map((each) => placeOf(each).y)).toEqual([0, 4]);
    const again = withParts(model, parts);
    expect(partsOf(again)).toEqual(parts);
    expect(allPanels(again)).toHaveLength(6);
    expect(placeOf(allPanels(again).at(-1) ?? {}).y).toBe(17);
  });

  it("repeats panels side by side and moves down what is below", () => {
    const [, second] = sectionsOf(model, { host });
    expect(second?.panels.map(({ key, place }) => [key, place])).toEqual([
      ["1/3-a", at(0, 0, 12, 4)],
      ["1/3-b", at(12, 0, 12, 4)],
      ["1/3-c", at(0, 4, 12, 4)],
      ["1/4", at(0, 8, 24, 3)],
    ]);
    expect(second?.panels[1]?.chosens.host?.values).toEqual(["b"]);
  });

  it("leaves no gap between panels, and lets none stand on another", () => {
    const panels = [panel(1, at(0, 0, 4, 3)), panel(2, at(0, 6, 24, 6)), panel(3, at(4, 2, 8, 2))];
    const [only] = sectionsOf({ panels }, {});
    expect(only?.panels.map(({ key, place }) => [key, place])).toEqual([
      ["0/1", at(0, 0, 4, 3)],
      ["0/3", at(4, 0, 8, 2)],
      ["0/2", at(0, 3, 24, 6)],
    ]);
    const beside = [panel(1, at(0, 0, 12, 3), { repeat: "host" }), panel(2, at(12, 0, 12, 3))];
    const [many] = sectionsOf({ panels: beside }, { host });
    expect(many?.panels.map(({ place }) => place.y)).toEqual([0, 0, 0, 3]);
  });

  it("repeats rows, also for all of them once they are known", () => {
    const rows = { panels: [row(1, 0, { repeat: "host", title: "$host" }), panel(2, at(0, 1, 24, 4))] };
    const all = { values: [".*"], texts: ["All"], many: true, pattern: ".*" };
    const titles = (chosens: Chosens) => sectionsOf(rows, chosens).map(({ title }) => title);
    expect(titles({ host: all })).toEqual(["All"]);
    expect(
      titles({
        host: {
          ...all,
          each: [
            { value: "x", text: "X" },
            { value: "y", text: "Y" },
          ],
        },
      }),
    ).toEqual(["X", "Y"]);
  });
});

describe("a panel that is moved", () => {
  const [wide, left, right] = [at(0, 4, 24, 4), at(0, 0, 12, 4), at(12, 0, 12, 4)];

  it("changes places with what is in its way, and the rest moves up", () => {
    expect(arranged([left, right, wide])).toEqual([left, right, wide]);
    expect(arranged([at(0, 9, 6, 2)])).toEqual([at(0, 0, 6, 2)]);
    // Up by a line, down by one, and to the side.
    expect(arranged([left, right, { ...wide, y: 3 }], { at: 2, before: wide })).toEqual([
      at(0, 4, 12, 4),
      at(12, 4, 12, 4),
      at(0, 0, 24, 4),
    ]);
    expect(arranged([{ ...left, y: 1 }, right, wide], { at: 0, before: left })).toEqual([
      at(0, 8, 12, 4),
      right,
      wide,
    ]);
    expect(arranged([{ ...left, x: 12 }, right, wide], { at: 0, before: left })).toEqual([
      at(12, 0, 12, 4),
      at(12, 4, 12, 4),
      at(0, 8, 24, 4),
    ]);
  });

  it("pushes others down as it grows", () => {
    const grown = { ...left, w: 24, h: 6 };
    expect(arranged([grown, right, wide], { at: 0, before: left })).toEqual([
      grown,
      at(12, 6, 12, 4),
      at(0, 10, 24, 4),
    ]);
  });
});

describe("the time of a panel", () => {
  it("is that of the dashboard, unless it has its own", () => {
    expect(timeOf({ time: { from: "now-3h", to: "now" } })).toEqual({ from: "now-3h", to: undefined });
    expect(timeOf({ time: { from: "now/d", to: "now/d" } })).toEqual({ from: "now-1d", to: undefined });
    expect(timeOf({})).toEqual({ from: "now-6h", to: undefined });
    const day = { from: "now-1d" };
    expect(panelTime({ last: undefined, back: undefined }, day)).toBe(day);
    expect(panelTime({ last: "2h", back: undefined }, day)).toEqual({ from: "now-2h", to: undefined });
    expect(panelTime({ last: undefined, back: "1w" }, day)).toEqual({ from: "now-8d", to: "now-7d" });
    const fixed = { from: "2026-11-22T10:00:00Z", to: "2026-11-22T12:00:00Z" };
    expect(panelTime({ last: undefined, back: "1h" }, fixed).to).toBe("2026-11-22T11:00:00.000Z");
  });

  it("makes the intervals that queries speak of", () => {
    const span = { from: 0, to: 21_600 };
    const clock = clockOf({ interval: undefined, points: undefined }, { interval: undefined }, span, 15, {});
    expect(clock.step).toBe(120);
    const builtIns = ofClock(clock);
    expect(
      [builtIns.__interval, builtIns.__rate_interval, builtIns.__range].map((each) => each?.values[0]),
    ).toEqual(["120s", "135s", "21600s"]);
    const coarse = clockOf({ interval: "$each", points: 100 }, { interval: "10m" }, span, 15, {});
    expect(coarse.step).toBe(600);
  });

  it("has no finer points than its series, however short it is", () => {
    const span = { from: 0, to: 900 };
    const intervalOf = (panel: string | undefined, query: string | undefined) => {
      const clock = clockOf({ interval: panel, points: undefined }, { interval: query }, span, 15, {});
      const { __interval, __rate_interval } = ofClock(clock);
      return [__interval, __rate_interval].map((each) => each?.values[0]);
    };
    expect(intervalOf(undefined, undefined)).toEqual(["15s", "60s"]);
    expect(intervalOf("5s", undefined)).toEqual(["5s", "60s"]);
    expect(intervalOf("1m", undefined)).toEqual(["60s", "75s"]);
    // This is how a query states its scrape interval: a rate needs several points.
    expect(intervalOf(undefined, "1m")).toEqual(["60s", "240s"]);
  });
});

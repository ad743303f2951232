import { describe, expect, it } from "vitest";
import { duration, humanNumber } from "../number";
import { lineColours } from "./colours";
import { alone, columnsOf, distinct, extent, highest } from "./lines";
import { namesOf, withNames } from "./names";

describe("a chart", () => {
  it("puts series with different times into one set of columns, with gaps", () => {
    const lines = [
      {
        name: "a",
        values: [
          [1, 10],
          [2, null],
          [3, 30],
        ] as const,
      },
      { name: "b", values: [[2, 5]] as const },
    ];
    expect(columnsOf(lines)).toEqual([
      [1, 2, 3],
      [10, null, 30],
      [null, 5, null],
    ]);
    expect(extent(lines[0] as never)).toEqual({ min: 10, max: 30, average: 20, last: 30 });
    expect(extent({ name: "c", values: [[1, null]] })).toBeUndefined();
  });

  it("has a gap where a value is infinite", () => {
    const line = {
      name: "a",
      values: [
        [1, 10],
        [2, Number.POSITIVE_INFINITY],
      ] as const,
    };
    expect(columnsOf([line])).toEqual([
      [1, 2],
      [10, null],
    ]);
    expect(extent(line)).toEqual({ min: 10, max: 10, average: 10, last: 10 });
  });

  it("knows values that no line goes through", () => {
    expect(alone([1, null, 2, 3, undefined, 4])).toEqual([0, 5]);
    expect(alone([1, 2, null])).toBeNull();
    expect(alone([])).toBeNull();
  });

  it("names series by the labels that tell them apart", () => {
    const same = { __name__: "up", job: "node" };
    expect(
      namesOf([
        { ...same, instance: "a" },
        { ...same, instance: "b" },
      ]),
    ).toEqual(["a", "b"]);
    const hosts = [
      { ...same, instance: "a", rack: "1", host: "x" },
      { ...same, instance: "b", rack: "1", host: "y" },
    ];
    expect(namesOf(hosts)).toEqual(["a", "b"]);
    expect(namesOf([...hosts, { ...same, instance: "b", rack: "2", host: "y" }])[2]).toBe("b rack=2 host=y");
    expect(namesOf([{ ...same, instance: "a" }])).toEqual(["a job=node"]);
    expect(namesOf([{ __name__: "up" }])).toEqual(["up"]);
    expect(namesOf([{ project: "shop", region: "eu" }])).toEqual(["project=shop region=eu"]);
  });

  it("calls a machine by its name, unless two of its addresses are drawn", () => {
    const names = new Map(Object.entries({ "a:1": "web-3", "b:1": "db-1", "b:2": "db-1" }));
    const named = (...sets: Record<string, string>[]) => namesOf(withNames(sets, names));
    expect(named({ instance: "a:1" }, { instance: "b:1" }, { instance: "c:1" })).toEqual([
      "web-3",
      "db-1",
      "c:1",
    ]);
    expect(named({ instance: "b:1" }, { instance: "b:2" })).toEqual(["b:1", "b:2"]);
    const disk = (mountpoint: string) => ({ host: "web-3", instance: "a:1", mountpoint });
    expect(named(disk("/"), disk("/srv"), { ...disk("/"), host: "db-1", instance: "b:1" })).toEqual([
      "web-3 mountpoint=/",
      "web-3 mountpoint=/srv",
      "db-1 mountpoint=/",
    ]);
  });

  it("names series of several metrics by these, and by labels where need be", () => {
    const a = { instance: "a" };
    expect(
      namesOf([
        { ...a, __name__: "node_load1" },
        { ...a, __name__: "node_load5" },
      ]),
    ).toEqual(["node_load1", "node_load5"]);
    expect(
      namesOf([
        { ...a, __name__: "x" },
        { ...a, __name__: "y" },
        { instance: "b", __name__: "y" },
      ]).at(-1),
    ).toBe("y b");
  });

  it("tells lines of one name apart, and keeps the highest of too many", () => {
    const lines = [1, 3, null, 2].map((value) => ({ name: "a", values: [[1, value]] as const }));
    expect(distinct(lines).map(({ name }) => name)).toEqual(["a", "a (2)", "a (3)", "a (4)"]);
    expect(highest(lines, 4)).toBe(lines);
    expect(highest(lines, 2).map(({ values }) => values[0]?.[1])).toEqual([3, 2]);
  });

  it("gives a series the same colour every time, and two series two colours", () => {
    const names = ["a", "b", "c", "d", "e", "f"].map((name) => ({ name }));
    expect(lineColours(names, "light")).toEqual(lineColours(names, "light"));
    expect(new Set(lineColours(names, "dark")).size).toBe(6);
    expect(lineColours([...names, ...names, ...names], "light").every(Boolean)).toBe(true);
  });
});

describe("numbers", () => {
  it("are short", () => {
    expect(humanNumber(0.123456)).toBe("0.1235");
    expect(humanNumber(9_999)).toBe("9999");
    expect(humanNumber(15_000)).toBe("15k");
    expect(humanNumber(1_500_000)).toBe("1.5M");
    expect(humanNumber(null)).toBe("–");
  });

  it("of seconds are told in two units", () => {
    expect(duration(5_400)).toBe("1h 30m");
    expect(duration(59)).toBe("59s");
    expect(duration(90_061)).toBe("1d 1h");
    expect(duration(0)).toBe("0s");
  });
});

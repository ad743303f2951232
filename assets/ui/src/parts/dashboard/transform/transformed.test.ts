import { describe, expect, it } from "vitest";
import { type Frame, framesOf, lengthOf, titleOf } from "../frames";
import type { Query } from "../panel";
import { transformed } from "./transformed";

const query = (change: Partial<Query>): Query => ({
  refId: "A",
  expr: "x",
  legend: undefined,
  instant: true,
  table: true,
  interval: undefined,
  ...change,
});
const sample = (host: string, value: number) => ({ labels: { host }, values: [String(value)] });
const used = framesOf(query({}), { samples: [sample("a", 1), sample("b", 2)], at: 5 }, true, "");
const size = framesOf(
  query({ refId: "B" }),
  { samples: [sample("b", 20), sample("a", 10)], at: 5 },
  true,
  "",
);
const series = ["a", "b"].flatMap((host, at) =>
  framesOf(
    query({ table: false, legend: "{{host}}!" }),
    {
      series: [
        {
          labels: { host },
          values: [
            [1, at + 1],
            [2, at + 2],
          ],
        },
      ],
    },
    false,
    "",
  ),
);

/** Rows under their names. */
function table(frames: readonly Frame[]) {
  const [frame] = frames;
  if (frame === undefined) return [];
  const rows = Array.from({ length: lengthOf(frame) }, (_, at) =>
    frame.fields.map(({ values }) => values[at]),
  );
  return [frame.fields.map(titleOf), ...rows];
}
const made = (frames: readonly Frame[], ...steps: [string, object?][]) =>
  table(
    transformed(
      frames,
      steps.map(([id, options = {}]) => ({ id, options })),
    ),
  );

describe("transformations", () => {
  it("join answers into one table, name, order and leave out columns", () => {
    const shown = made(
      [...used, ...size],
      ["merge"],
      [
        "organize",
        {
          excludeByName: { Time: true },
          indexByName: { "Value #B": 0, host: 1 },
          renameByName: { "Value #A": "Used" },
        },
      ],
      ["sortBy", { sort: [{ field: "Used", desc: true }] }],
    );
    expect(shown).toEqual([
      ["Value #B", "host", "Used"],
      [20, "b", 2],
      [10, "a", 1],
    ]);
  });

  it("make tables of series", () => {
    expect(made(series, ["reduce", { reducers: ["max", "lastNotNull"] }])).toEqual([
      ["Field", "Max", "Last *"],
      ["a!", 2, 2],
      ["b!", 3, 3],
    ]);
    expect(
      made(
        series,
        ["joinByField", { byField: "Time" }],
        ["renameByRegex", { regex: "(.)!", renamePattern: "$1" }],
      ),
    ).toEqual([
      ["Time", "a", "b"],
      [1000, 1, 2],
      [2000, 2, 3],
    ]);
    expect(
      made(
        series,
        ["labelsToFields"],
        ["merge"],
        [
          "filterByValue",
          {
            type: "include",
            match: "any",
            filters: [{ fieldName: "host", config: { id: "equal", options: { value: "b" } } }],
          },
        ],
      ),
    ).toEqual([
      ["Time", "host", "Value"],
      [1000, "b", 2],
      [2000, "b", 3],
    ]);
    expect(made(series, ["seriesToRows"], ["limit", { limitField: 1 }])).toEqual([
      ["Time", "Metric", "Value"],
      [2000, "a!", 2],
    ]);
    expect(made(series, ["seriesToRows"], ["limit", { limitField: -1 }])).toEqual([
      ["Time", "Metric", "Value"],
    ]);
    const both = [...used, ...size];
    expect(made(both, ["merge"], ["seriesToRows"])).toEqual(made(both, ["merge"]));
  });

  it("calculate and group", () => {
    const both = [...used, ...size];
    const calculate = {
      mode: "binary",
      alias: "Share",
      binary: { left: "Value #A", operator: "/", right: "Value #B" },
    };
    const only = { include: { names: ["host", "Share"] } };
    expect(made(both, ["merge"], ["calculateField", calculate], ["filterFieldsByName", only])).toEqual([
      ["host", "Share"],
      ["a", 0.1],
      ["b", 0.1],
    ]);
    const group = {
      fields: { host: { operation: "groupby" }, Value: { operation: "aggregate", aggregations: ["sum"] } },
    };
    expect(made(series, ["labelsToFields"], ["merge"], ["groupBy", group])).toEqual([
      ["host", "Value (sum)"],
      ["a", 3],
      ["b", 5],
    ]);
  });

  it("make columns of what stood below each other", () => {
    const matrix = { columnField: "host", rowField: "Time", valueField: "Value" };
    expect(made(series, ["labelsToFields"], ["merge"], ["groupingToMatrix", matrix])).toEqual([
      ["Time\\host", "a", "b"],
      [1000, 1, 2],
      [2000, 2, 3],
    ]);
    // Without these columns it stays as it is.
    expect(made(used, ["groupingToMatrix", { columnField: "none" }])).toEqual(table(used));
  });

  it("that are unknown are skipped", () => {
    expect(transformed(used, [{ id: "constructor" }, { id: "spatial" }])).toEqual(used);
  });

  const instant = (refId: string, ...samples: [Record<string, string>, number][]) =>
    framesOf(
      query({ refId }),
      { samples: samples.map(([labels, value]) => ({ labels, values: [String(value)] })), at: 5 },
      true,
      "",
    );
  const withJob = (refId: string, value: number) =>
    instant(refId, [{ host: "a", job: "x" }, value], [{ host: "a", job: "y" }, value + 1]);

  it("merge queries with more and with fewer labels, and without a result, into one row a target", () => {
    const frames = [
      ...withJob("A", 1),
      ...withJob("B", 10),
      ...instant("C", [{ host: "a" }, 100]),
      ...instant("D"),
    ];
    expect(made(frames, ["merge"])).toEqual([
      ["Time", "host", "job", "Value #A", "Value #B", "Value #C"],
      [5000, "a", "x", 1, 10, 100],
      [5000, "a", "y", 2, 11, 100],
    ]);
  });

  it("number the columns that a join has twice", () => {
    const organize = { excludeByName: { "Time 1": true }, renameByName: { "Time 2": "When" } };
    const [head] = made([...used, ...size], ["joinByField", { byField: "host" }], ["organize", organize]);
    expect(head).toEqual(["host", "Value #A", "When", "Value #B"]);
  });

  it("calculate across series", () => {
    const sum = {
      mode: "binary",
      alias: "Sum",
      replaceFields: true,
      binary: { left: "a!", operator: "+", right: "b!" },
    };
    expect(made(series, ["calculateField", sum])).toEqual([
      ["Time", "Sum"],
      [1000, 3],
      [2000, 5],
    ]);
  });
});

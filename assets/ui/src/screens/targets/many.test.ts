import { describe, expect, it } from "vitest";
import type { Imported } from "../../api/import";
import { documentsOf, notesOf, rowsOf } from "./many";

const spec = { job: "node", project: "shop", targets: ["10.0.0.5:9100"] };
const note = { line: 1, code: "WK-1051", message: "addresses without a port get 9100" };
const response: Imported = {
  dry_run: true,
  plan: "1",
  index: null,
  warnings: [],
  files: [
    {
      file: "list",
      kind: "targets",
      encoding: "UTF-8",
      left_out: true,
      objects: [
        { kind: "project", name: "shop", line: 1, spec: {}, action: "create" },
        { kind: "target", name: "a", line: 1, spec, action: "create" },
        {
          kind: "target",
          name: "b",
          line: 3,
          spec: { ...spec, labels: { rack: "a1" } },
          action: "unchanged",
        },
      ],
      problems: [{ line: 2, code: "WK-1025", message: "`x y` is no address" }],
      notes: [note, { ...note, line: 3 }],
    },
  ],
};

describe("a list that was read", () => {
  it("has a row for each target and each problem, in the order of its lines", () => {
    const rows = rowsOf(response, "10.0.0.5\nx y\n10.0.0.5 rack=a1");
    expect(rows.map(({ line, raw, fault }) => [line, raw, fault])).toEqual([
      [1, "10.0.0.5", undefined],
      [2, "x y", "`x y` is no address"],
      [3, "10.0.0.5 rack=a1", undefined],
    ]);
    expect(rows[2]?.labels).toEqual({ rack: "a1" });
  });

  it("declares what is new, and says everything once", () => {
    expect(documentsOf(response).map(({ kind, name }) => `${kind} ${name}`)).toEqual([
      "project shop",
      "target a",
    ]);
    expect(notesOf(response)).toEqual([note.message]);
  });
});

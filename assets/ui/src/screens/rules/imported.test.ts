import { expect, it } from "vitest";
import type { Imported, ImportedFile, ImportedObject } from "../../api/import";
import { changesOf, planOf } from "./imported";

const file = (objects: [string, ImportedObject["action"]][], left_out = false): ImportedFile => ({
  file: "x",
  kind: "rules",
  encoding: "UTF-8",
  left_out,
  problems: [],
  notes: [],
  objects: objects.map(([name, action]) => ({ kind: "rule-group", name, line: 1, spec: {}, action })),
});

it("shows each change once, and none of a file that is left out", () => {
  const files = [
    file([
      ["a", "create"],
      ["b", "unchanged"],
    ]),
    file([
      ["a", "create"],
      ["c", "update"],
    ]),
    file([["d", "create"]], true),
  ];
  const response: Imported = { dry_run: true, plan: "1", index: null, warnings: ["w"], files };
  expect(changesOf(response).map((object) => object.name)).toEqual(["a", "c"]);
  expect(planOf(response)).toMatchObject({
    changes: [{ name: "a", diff: "" }, { name: "c" }],
    warnings: ["w"],
  });
});

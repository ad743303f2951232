import { expect, test } from "vitest";
import type { StatusNote } from "../../api/statusPages";
import { keyOf, mergeNotes } from "./noteEdits";

const page = (notes: StatusNote[], title = "Acme") => ({
  name: "acme",
  labels: {},
  revision: "1",
  spec: { title, groups: [], notes },
});
const old = { at: "2026-01-01T00:00:00Z", text: "old" };
const added = { at: "2026-01-02T00:00:00Z", text: "added" };
const fixed = { ...old, text: "fixed" };

test("edits apply to the latest notes", () => {
  expect(mergeNotes(page([old]), page([added, old]), { [keyOf(old)]: "fixed" })).toEqual([added, fixed]);
  expect(mergeNotes(page([old]), page([added, old]), { [keyOf(old)]: null })).toEqual([added]);
  expect(mergeNotes(page([old]), page([]), {})).toEqual([]);
});

test("another change of the page or of an edited note is a conflict", () => {
  expect(mergeNotes(page([old]), page([old], "Other"), {})).toBeUndefined();
  expect(mergeNotes(page([old]), page([fixed]), { [keyOf(old)]: "mine" })).toBeUndefined();
});

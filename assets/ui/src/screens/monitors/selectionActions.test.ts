import { expect, test } from "vitest";
import { hasSelectionActions } from "./selectionActions";

test("a role may select monitors if it can do anything with them", () => {
  for (const kind of ["silence", "job", "status-page"]) expect(hasSelectionActions([kind])).toBe(true);
  expect(hasSelectionActions(["contact", "dashboard"])).toBe(false);
});

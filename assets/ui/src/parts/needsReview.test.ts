import { expect, it } from "vitest";
import type { Plan } from "../api/types";
import { MANY, needsReview } from "./needsReview";

const changes = (action: string, length = 1) => Array.from({ length }, () => ({ action }));
const plan = (rest: object) =>
  ({ changes: changes("update"), errors: [], warnings: [], notified: [], ...rest }) as unknown as Plan;

it("saves a few created or changed objects at once", () => {
  expect(needsReview(plan({}))).toBe(false);
  expect(needsReview(plan({ changes: [...changes("create", MANY), ...changes("unchanged", 5)] }))).toBe(
    false,
  );
});

it.each([
  ["deletes", { changes: [...changes("create"), ...changes("delete")] }],
  ["affects many", { changes: changes("update", MANY + 1) }],
  ["changes nothing", { changes: changes("unchanged") }],
  ["changes who is notified", { notified: [{}] }],
  ["adds alerts that reach nobody", { unrouted: [{}] }],
  ["has warnings", { warnings: ["unchecked"] }],
  ["is refused", { errors: [{}] }],
])("reviews a change that %s", (_, rest) => expect(needsReview(plan(rest))).toBe(true));

import { expect, test } from "vitest";
import { removalPlan } from "./removalPlan";

test("only the routing of the removed monitors is left out", () => {
  const notified = [['instance="a"'], ['instance="b"'], []].map((matchers) => ({ matchers }));
  const plan = removalPlan({ notified } as never, [{ labels: { instance: "a" } }]);
  expect(plan.notified).toEqual(notified.slice(1));
});

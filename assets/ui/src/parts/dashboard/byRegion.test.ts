import { expect, it } from "vitest";
import { byRegion } from "./byRegion";

it("groups and joins by region wherever it does by instance", () => {
  expect(byRegion('sum(a) BY(job,instance,) / on ("instance") b')).toBe(
    'sum(a) BY(region, job,instance,) / on (region, "instance") b',
  );
});

it.each([
  'a{b="by (instance)"} # on (instance)',
  "sum by (exported_instance) (instance)",
  "sum by (instance, region) (a)",
  "sum without (instance) (a)",
  "a * on (instance) group_left (region) b",
  "sum by (instance) (a) / ignoring (instance) group_left sum(a)",
])("leaves %s alone", (expr) => expect(byRegion(expr)).toBe(expr));

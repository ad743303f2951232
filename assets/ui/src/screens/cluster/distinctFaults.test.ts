import { expect, test } from "vitest";
import { distinctFaults } from "./distinctFaults";

test("a fault of several nodes is one, since its first report", () => {
  const fault = { code: "WK-3016", object: "component/prometheus", message: "it ends" };
  const distinct = distinctFaults([
    { ...fault, node: "mon1", since: "2027-01-02T00:00:00Z" },
    { ...fault, node: "mon2", since: "2027-01-01T00:00:00Z" },
    { ...fault, message: "it hangs", since: "2027-01-01T00:00:00Z" },
  ]);
  expect(distinct.map(({ nodes }) => nodes)).toEqual([["mon1", "mon2"], []]);
  expect(distinct[0]?.fault.since).toBe("2027-01-01T00:00:00Z");
});

import { expect, it } from "vitest";
import type { UpgradePlan } from "../../api/upgrade";
import { isShown } from "./upgrade";

const plan = (state: UpgradePlan["state"]): UpgradePlan => ({
  to: { version: "2.0.0", sha256: "ab", level: 8 },
  rehearsal: false,
  by: "ann",
  since: "2026-01-01T00:00:00Z",
  state,
  why: "",
  nodes: [],
});

it("shows an upgrade until it has been good for a day", () => {
  const [soon, later] = ["2026-01-01T23:00:00Z", "2026-01-02T01:00:00Z"].map(Date.parse) as [number, number];
  expect(isShown(plan("done"), soon)).toBe(true);
  expect(isShown(plan("done"), later)).toBe(false);
  for (const state of ["running", "stopped"] as const) expect(isShown(plan(state), later)).toBe(true);
});

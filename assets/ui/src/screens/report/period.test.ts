import { expect, it } from "vitest";
import { instants, presetPeriod } from "./period";

it("a preset includes today, or is the whole month before", () => {
  expect(presetPeriod("week", "2026-03-03")).toEqual({ from: "2026-02-25", to: "2026-03-03" });
  expect(presetPeriod("last_month", "2026-03-31")).toEqual({ from: "2026-02-01", to: "2026-02-28" });
  expect(presetPeriod("last_month", "2026-01-01")).toEqual({ from: "2025-12-01", to: "2025-12-31" });
});

it("a period includes all of its last day", () => {
  const { from, to } = instants({ from: "2026-02-10", to: "2026-02-10" });
  expect(Date.parse(to) - Date.parse(from)).toBe(86_400_000);
});

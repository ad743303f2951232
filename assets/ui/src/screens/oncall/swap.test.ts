import { expect, it } from "vitest";
import type { RotationSpec } from "../../api/onCall";
import { taken, withHoursSwapped } from "./swap";

it("a day that changes hands twice is in the last ones", () => {
  const holidays = { contact: "cho", from: "2026-12-24", to: "2026-12-26" };
  const spec: RotationSpec = { contacts: ["ann", "bo"], starts: "2026-01-05", swaps: [holidays] };
  const once = taken(spec, "2026-12-25", "ann");
  const twice = taken(once, "2026-12-25", "bo");
  expect(twice.swaps).toEqual([holidays, { contact: "bo", from: "2026-12-25" }]);
  expect(spec.swaps).toEqual([holidays]);
});

it("hours before the handover are on the next date, and stay when that day is swapped", () => {
  const spec: RotationSpec = { contacts: ["ann", "bo"], starts: "2026-01-05" };
  const night = withHoursSwapped(spec, "2026-12-24", "bo", "02:00", "06:00");
  const hours = { contact: "bo", from: "2026-12-25", from_time: "02:00", to_time: "06:00" };
  expect(taken(night, "2026-12-25", "ann").swaps).toEqual([hours, { contact: "ann", from: "2026-12-25" }]);
  expect(withHoursSwapped(spec, "2026-12-24", "bo", "18:00", "02:00").swaps?.[0]?.from).toBe("2026-12-24");
});

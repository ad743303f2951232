import { describe, expect, it } from "vitest";
import type { TimelineEntry, Transition } from "../../api/types";
import { availabilityOf, carersOf, criticalOf, weekBegan } from "./week";

const HOUR = 3_600_000;
const began = Date.parse("2026-11-15T00:00:00Z");
const now = Date.parse("2026-11-22T12:00:00Z");
const change = (alert: string, state: string, at: string, severity = "critical") =>
  ({ fingerprint: alert, alert, state, at, project: "shop", labels: { severity } }) as unknown as Transition;

describe("the week of a meeting", () => {
  it("begins at midnight, so that it is asked for once a day", () => {
    expect(weekBegan(now)).toBe(weekBegan(now + 60_000));
    expect(new Date(weekBegan(now)).getHours()).toBe(0);
  });

  it("weighs projects by their monitors, and leaves out what was not measured", () => {
    const all = [
      { project: "a", availability: 1, monitors: 9 },
      { project: "b", availability: 0.5, monitors: 1 },
      { project: "c", availability: null, monitors: 0 },
    ];
    expect(availabilityOf(all, all)).toBeCloseTo(0.95);
    expect(availabilityOf([{ project: "c" }], all)).toBeUndefined();
  });

  it("tells how long what was critical fired, the longest first", () => {
    const found = criticalOf(
      [
        change("now", "firing", "2026-11-22T11:00:00Z"),
        change("twice", "resolved", "2026-11-20T03:00:00Z"),
        change("twice", "firing", "2026-11-20T01:00:00Z"),
        change("small", "firing", "2026-11-19T00:00:00Z", "warning"),
        change("twice", "resolved", "2026-11-18T02:00:00Z"),
        change("twice", "firing", "2026-11-18T01:00:00Z"),
        change("before", "resolved", "2026-11-15T05:00:00Z"),
      ],
      began,
      now,
    );
    expect(found.map(({ alert, lasted, since }) => [alert, lasted / HOUR, since])).toEqual([
      ["before", 5, undefined],
      ["twice", 3, undefined],
      ["now", 0, Date.parse("2026-11-22T11:00:00Z")],
    ]);
    expect(found[1]?.from).toBe(Date.parse("2026-11-18T01:00:00Z"));
  });

  it("names who took care, each once", () => {
    const entry = (what: string, at: string, change: object) =>
      ({ what, at, to: "", text: "", ...change }) as TimelineEntry;
    const timeline = [
      entry("acknowledged", "2026-11-01T00:00:00Z", { by: "Old" }),
      entry("acknowledged", "2026-11-20T01:05:00Z", { by: "Li" }),
      entry("assigned", "2026-11-20T01:10:00Z", { by: "Li", to: "Ann" }),
      entry("commented", "2026-11-20T01:20:00Z", { by: "Bo" }),
      entry("acknowledged", "2026-11-20T01:30:00Z", { by: "Li" }),
    ];
    expect(carersOf(timeline, began)).toEqual(["Li", "Ann"]);
  });
});

import { describe, expect, it } from "vitest";
import type { OnCallDay, OnCallRotation } from "../api/onCall";
import { addDays, isDate, mondayOf, spansOf, today } from "./days";

describe("days", () => {
  it("are counted over months, leap days and changes of clocks", () => {
    expect(addDays("2028-02-28", 2)).toBe("2028-03-01");
    expect(addDays("2026-03-28", 2)).toBe("2026-03-30");
    expect(addDays("2026-01-01", -1)).toBe("2025-12-31");
  });

  it("belong to a week that begins on Monday", () => {
    expect(["2026-01-05", "2026-01-08", "2026-01-11", "2026-01-12"].map(mondayOf)).toEqual([
      "2026-01-05",
      "2026-01-05",
      "2026-01-05",
      "2026-01-12",
    ]);
  });

  it("are written in one way", () => {
    expect(isDate(today())).toBe(true);
    expect(isDate("2026-13-01") || isDate("5 January") || isDate(undefined)).toBe(false);
  });
});

describe("turns of a contact", () => {
  const day = (date: string, contact: string): OnCallDay => ({
    date,
    from: `${date}T09:00:00.000Z`,
    until: `${addDays(date, 1)}T09:00:00.000Z`,
    contact,
    title: contact,
    shifts: [{ contact, title: contact }],
  });
  const rotation = (name: string, days: OnCallDay[]): OnCallRotation => ({
    name,
    title: name.toUpperCase(),
    unused: false,
    project: "",
    now: { contact: "ann", title: "ann" },
    unreachable: false,
    gaps: [],
    days,
  });

  it("join days that follow each other, of each rotation for itself", () => {
    const nights = [
      day("2026-01-06", "ann"),
      day("2026-01-07", "ann"),
      day("2026-01-08", "bo"),
      day("2026-01-09", "ann"),
    ];
    const items = [rotation("nights", nights), rotation("days", [day("2026-01-05", "ann")])];
    const spans = spansOf({ at: "", items }, "ann");
    expect(spans.map(({ name, from, until }) => [name, from.slice(0, 10), until.slice(0, 10)])).toEqual([
      ["days", "2026-01-05", "2026-01-06"],
      ["nights", "2026-01-06", "2026-01-08"],
      ["nights", "2026-01-09", "2026-01-10"],
    ]);
    expect(spansOf({ at: "", items }, "cho")).toEqual([]);
  });
});

import { describe, expect, it } from "vitest";
import { staleSince } from "./staleness";

const now = 1_000_000_000;
const status = (age: number, interval: number | undefined, isFailing = false) => ({
  updated: now - age,
  interval,
  isFailing,
});

describe("a screen that nobody sits at", () => {
  it("is not old while everything is asked again in time", () => {
    expect(staleSince([status(70_000, 15_000), status(1_800_000, 2_100_000)], now)).toBeUndefined();
    // What never changes, and what was never there.
    expect(staleSince([status(9_000_000, undefined), status(now, 15_000)], now)).toBeUndefined();
  });

  it("is as old as the oldest part that is late or fails", () => {
    const late = status(80_000, 15_000);
    expect(staleSince([status(1_000, 15_000), late], now)).toBe(late.updated);
    const failing = status(600_000, 2_100_000, true);
    expect(staleSince([late, failing], now)).toBe(failing.updated);
    expect(staleSince([status(30_000, 15_000, true)], now)).toBeUndefined();
  });
});

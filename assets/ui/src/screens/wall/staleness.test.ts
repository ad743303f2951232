import { describe, expect, it } from "vitest";
import { staleSince } from "./staleness";

const now = 1_000_000_000;
const asked = (age: number, interval: number | undefined, isFailing = false) => ({
  updated: now - age,
  interval,
  isFailing,
});

describe("a screen that nobody sits at", () => {
  it("is not old while everything is asked again in time", () => {
    expect(staleSince([asked(70_000, 15_000), asked(1_800_000, 2_100_000)], now)).toBeUndefined();
    // What never changes, and what was never there.
    expect(staleSince([asked(9_000_000, undefined), asked(now, 15_000)], now)).toBeUndefined();
  });

  it("is as old as the oldest part that is late or fails", () => {
    const late = asked(80_000, 15_000);
    expect(staleSince([asked(1_000, 15_000), late], now)).toBe(late.updated);
    const failing = asked(600_000, 2_100_000, true);
    expect(staleSince([late, failing], now)).toBe(failing.updated);
    expect(staleSince([asked(30_000, 15_000, true)], now)).toBeUndefined();
  });
});

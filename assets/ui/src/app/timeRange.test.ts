import { describe, expect, it } from "vitest";
import { fixed, intervalOf, timeSearch, usualOf } from "./timeRange";

const now = 1_700_000_000;

describe("a span of time in the address", () => {
  it("is the last hour where nothing is said, and that is left out", () => {
    expect(intervalOf({}, now)).toEqual({ from: now - 3_600, to: now });
    expect(timeSearch({ from: "now-1h", to: "now" })).toEqual({});
    expect(usualOf({})).toBe("1h");
  });

  it("is relative or fixed, also as Grafana writes it", () => {
    expect(intervalOf({ from: "now-7d" }, now).from).toBe(now - 604_800);
    expect(intervalOf({ from: "now-1h30m" }, now).from).toBe(now - 5_400);
    expect(intervalOf({ from: "now-1y" }, now).from).toBe(now - 365 * 86_400);
    expect(usualOf(timeSearch({ from: "now-7d" }))).toBe("7d");
    const instants = { from: "2023-11-14T20:13:20+00:00", to: "1700000000000" };
    expect(timeSearch(instants)).toEqual(instants);
    expect(intervalOf(instants, 0)).toEqual({ from: now - 7_200, to: now });
    expect(usualOf(instants)).toBeUndefined();
  });

  it("is dropped where it cannot be", () => {
    for (const from of ["yesterday", "now-6y", "now-1h30", "now", "now+1h", "-1h", "<b>", "now-999999w"]) {
      expect(timeSearch({ from })).toEqual({});
    }
    expect(timeSearch({ from: "2023-11-14T22:13:20Z", to: "2023-11-14T20:13:20Z" })).toEqual({});
  });

  it("never ends in the future and is never empty when it is drawn", () => {
    expect(fixed({ from: now - 100, to: now + 500 }, now)).toEqual({
      from: "2023-11-14T22:03:20Z",
      to: "2023-11-14T22:13:20Z",
    });
    const point = intervalOf(fixed({ from: now - 500, to: now - 500 }, now), now);
    expect(point.to - point.from).toBe(60);
  });
});

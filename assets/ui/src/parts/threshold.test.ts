import { describe, expect, it } from "vitest";
import { splitThreshold, watched } from "./threshold";

describe("the threshold", () => {
  it("is the number that the whole is compared with", () => {
    expect(splitThreshold("a / on(x) b < 0.05")).toMatchObject({
      left: "a / on(x) b",
      op: "<",
      threshold: "0.05",
    });
    expect(splitThreshold('a{b="> 1"}')).toBeUndefined();
    expect(splitThreshold("a > 1 and b > 2")).toBeUndefined();
  });

  it("is drawn with what it is about", () => {
    expect(watched('up{job="node"} == 0')).toEqual({ expr: 'up{job="node"}', threshold: 0, above: false });
    expect(watched("rate(a[5m]) >= 1e3")).toEqual({ expr: "rate(a[5m])", threshold: 1000, above: true });
    expect(watched("a unless b > 2")).toEqual({ expr: "a unless b > 2" });
  });
});

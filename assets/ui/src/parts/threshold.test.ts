import { describe, expect, it } from "vitest";
import { splitThreshold, thresholdLast, watched } from "./threshold";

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

  it("is found before a guard, which then narrows what is drawn", () => {
    const disk = 'free{a="x and y"} / size * 100 < 10 and readonly == 0';
    expect(thresholdLast(disk)).toBe('(free{a="x and y"} / size * 100 and readonly == 0) < 10');
    expect(watched("a > 1 unless on (x) b")).toEqual({
      expr: "a unless on (x) b",
      threshold: 1,
      above: true,
    });
    for (const expr of ["a > 1", "a > 1 and b or c", "a and b > 1", "a > 1 and b # why"])
      expect(thresholdLast(expr)).toBe(expr);
  });

  it("is drawn with what it is about", () => {
    expect(watched('up{job="node"} == 0')).toEqual({ expr: 'up{job="node"}', threshold: 0, above: false });
    expect(watched("rate(a[5m]) >= 1e3")).toEqual({ expr: "rate(a[5m])", threshold: 1000, above: true });
    expect(watched("a unless b > 2")).toEqual({ expr: "a unless b > 2" });
  });
});

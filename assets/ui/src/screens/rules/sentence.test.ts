import { describe, expect, it } from "vitest";
import {
  emptySentence,
  findsNothing,
  isPart,
  narrowed,
  promqlOf,
  type Sentence,
  sentenceOf,
  withThreshold,
} from "./sentence";

const average: Sentence = {
  ...emptySentence,
  how: "avg",
  metric: "node_load1",
  filter: 'job="node"',
  per: ["instance", "project"],
  threshold: "5",
};

describe("a sentence", () => {
  it("is written as PromQL", () => {
    expect(promqlOf(average)).toBe('avg by (instance, project) (node_load1{job="node"}) > 5');
    expect(promqlOf({ ...average, how: "each", view: "rate", op: "<=", threshold: "0.5" })).toBe(
      'rate(node_load1{job="node"}[5m]) <= 0.5',
    );
    expect(promqlOf({ ...average, threshold: "x" })).toBe(
      'avg by (instance, project) (node_load1{job="node"})',
    );
    expect(promqlOf({ ...average, metric: "" })).toBe("");
  });

  it("is read back from what it wrote", () => {
    for (const change of [
      {},
      { how: "each", per: [] },
      { view: "rate", window: "10m" },
      { filter: "", per: [] },
      { filter: 'path=~"/a{1,2}[x](y)"' },
      { threshold: "-1.5e3", op: "<" },
    ] as Partial<Sentence>[]) {
      const sentence = { ...average, ...change };
      expect(sentenceOf(promqlOf(sentence))).toEqual(sentence);
    }
  });

  it("is not made of what says more", () => {
    expect(sentenceOf("up")).toBe("compare");
    expect(sentenceOf("a / b > 1")).toBe("several");
    expect(sentenceOf("predict_linear(a[1h], 3600) < 0")).toBe("several");
    expect(sentenceOf("a > 1 and b > 2")).toBe("compare");
    expect(sentenceOf("sum(a > 1)")).toBe("compare");
    expect(sentenceOf("sum without (x) (a) > 1")).toBe("several");
  });

  it("may still lack its number", () => {
    expect(isPart("rate(a[5m])")).toBe(true);
    for (const expr of ["a > 1", "a / b", "rate(a > 5", ""]) expect(isPart(expr), expr).toBe(false);
  });
});

describe("the threshold", () => {
  it("is replaced without touching the rest", () => {
    expect(withThreshold("a / b < 0.05", 0.123456)).toBe("a / b < 0.1235");
    expect(withThreshold("a and b > 3", 9)).toBe("a and b > 3");
    expect(withThreshold("up", 9)).toBe("up");
  });
});

it("narrows a template to one monitor", () => {
  const expr = 'sum by (job) (rate(a{code=~"5.{2}|a"}[5m])) / sum by (instance) (a) > a_total';
  expect(narrowed(expr, ["a"], 'instance="$1"')).toBe(
    'sum by (job, instance) (rate(a{code=~"5.{2}|a", instance="$1"}[5m])) / sum by (instance) (a{instance="$1"}) > a_total',
  );
  expect(narrowed(expr, ["a"], "")).toBe(expr);
});

it("says that a rule finds nothing only where it compares series", () => {
  const found = ["a > 1", "absent(a) == 1", "a > 1 and b"].map((it) => findsNothing(it, { n_series: 0 }));
  expect(found).toEqual([true, false, false]);
  expect(findsNothing("a > 1", { n_series: 1 })).toBe(false);
});

import { describe, expect, it } from "vitest";
import type { Alert, ObservedRule } from "../../api/types";
import { sampleAlert } from "../../testing/samples";
import { aroundOf, beganOf, exprOf, isOf, ruleOf } from "./origin";

describe("where an alert comes from", () => {
  it("is in the link that it carries", () => {
    const link = "http://mon1:8420/prometheus/graph?g0.expr=up%7Bjob%3D%22a%22%7D+%3D%3D+0&g0.tab=1";
    expect(exprOf(link)).toBe('up{job="a"} == 0');
    const wrapped =
      'label_replace(label_replace(up == 0, "owner", "li", "project", "base|"), "a", "", "project", "base|")';
    expect(exprOf(`/graph?g0.expr=${encodeURIComponent(wrapped)}`)).toBe("up == 0");
    for (const other of ["", "http://x/graph", "http://x/?g0.expr="]) expect(exprOf(other)).toBeUndefined();
  });

  it("is the rule of its name that is nearest to it", () => {
    const rule = (part: Partial<ObservedRule>) =>
      ({ rule: "Down", kind: "alerting", ...part }) as ObservedRule;
    const rules = [
      rule({ rule: "DownTwice", project: "shop", severity: "warning" }),
      rule({ project: "", severity: "warning" }),
      rule({ project: "shop", severity: "critical" }),
      rule({ project: "shop", severity: "warning" }),
    ];
    expect(ruleOf(sampleAlert({}), rules)).toBe(rules[3]);
    expect(ruleOf(sampleAlert({ project: "other", severity: "" }), rules.slice(1))).toBe(rules[1]);
    expect(ruleOf(sampleAlert({ name: "Other" }), rules)).toBeUndefined();
  });

  it("is the series with its labels", () => {
    const alert = { alertname: "Down", instance: "a", severity: "warning" };
    expect(isOf(alert, { __name__: "up", instance: "a", replica: "1" })).toBe(true);
    expect(isOf(alert, { __name__: "up", instance: "b" })).toBe(false);
  });

  it("began when its history says so, where nothing else is known", () => {
    const over = { starts_at: "2026-11-22T10:00:00Z", updated_at: "2026-11-22T10:00:00Z" };
    const timeline = [{ what: "firing", at: "2026-11-22T09:00:00Z" }] as Alert["timeline"];
    expect(beganOf(sampleAlert({ ...over, timeline }))).toBe(Date.parse("2026-11-22T09:00:00Z") / 1000);
    expect(beganOf(sampleAlert(over))).toBe(Date.parse(over.starts_at) / 1000);
  });

  it("is shown from before it began, and moves on while it lasts", () => {
    expect(aroundOf(1_700_000_000, undefined)).toEqual({ from: "2023-11-14T21:13:20Z" });
    expect(aroundOf(1_700_000_000, 1_700_000_600).to).toBe("2023-11-14T23:23:20Z");
  });
});

// biome-ignore-all lint/suspicious/noTemplateCurlyInString: rule templates write their parameters like this
import { describe, expect, it } from "vitest";
import type { NotifiedReceiver, RouteExplanation } from "../../api/notifications";
import type { Rule, RuleGroup, RuleTemplate } from "../../api/types";
import { type Asked, jobsOf, measured, outcomeOf, projectOf, ruleFor, watchedBy } from "./plan";
import { confined, covers, placeOf } from "./selectors";

const both = (text: string) => ({ en: text, zh: text });
const template = (metrics: string[], alert: string, expr: string): RuleTemplate => ({
  id: alert,
  group: "host",
  title: both(alert),
  about: both(alert),
  metrics,
  params: [{ name: "percent", title: both(""), unit: "%", default: "10" }],
  rule: { alert, expr, labels: { severity: "critical" } },
});
const disk = template(
  ["fs_avail", "fs_size"],
  "DiskLow",
  'fs_avail{fstype!~"tmpfs"} / fs_size{fstype!~"tmpfs"} * 100 < ${percent}',
);
const gone = template(["up"], "TargetDown", "up == 0");

const group = (name: string, project: string, ...rules: Rule[]): RuleGroup => ({
  kind: "rule-group",
  name,
  labels: {},
  spec: { project, rules },
  revision: "7",
  created: "",
  updated: "",
  by: "",
});
const measures = (metric: string, job: string, project = "") => ({
  labels: { __name__: metric, job, ...(project === "" ? {} : { project }) },
  values: ["1"],
});

describe("selectors", () => {
  it("take further matchers, and nothing that only looks like the metric does", () => {
    expect(confined("up == 0 or group:up:sum > upper", ["up"], ['job="a"'])).toBe(
      'up{job="a"} == 0 or group:up:sum > upper',
    );
    expect(confined(disk.rule.expr, disk.metrics, ['job="a"'])).toBe(
      'fs_avail{job="a", fstype!~"tmpfs"} / fs_size{job="a", fstype!~"tmpfs"} * 100 < ${percent}',
    );
    expect(confined("up == 0", ["up"], [])).toBe("up == 0");
  });

  it.each([
    ["up == 0", true],
    ['up{job="node"} == 0', true],
    ['up{job=~"no.*", instance!="db-2"} == 0', true],
    ['up{job="node", component="x"} == 0', false],
    ['up{instance="db-2"} == 0', false],
    ["other == 0", false],
  ])("say that %s covers the place: %s", (expr, wanted) => {
    expect(covers(expr, ["up"], { job: "node", instance: "db-1" }, [])).toBe(wanted);
  });
});

it("a graph is about the place that its expression names", () => {
  const used = '1 - fs_avail{instance="db-1:9100",mountpoint="/"} / fs_size{instance="db-1:9100",job!="x"}';
  expect(placeOf(used)).toEqual({ instance: "db-1:9100" });
  expect(placeOf('a{job="a"} + b{job="b",project="shop"}')).toEqual({ project: "shop" });
});

describe("what is there", () => {
  it("is asked in one question, by job and project", () => {
    expect(measured([disk, gone], { instance: "db-1" })).toBe(
      'count by (__name__, job, project) ({__name__=~"fs_avail|fs_size|up",instance="db-1"})',
    );
    const samples = [measures("fs_avail", "node"), measures("fs_size", "node"), measures("fs_size", "other")];
    expect(jobsOf(disk, samples)).toEqual(["node"]);
    const up = [measures("up", "node"), measures("up", "watchkeep")];
    expect(jobsOf(gone, up, "watchkeep")).toEqual(["node"]);
    expect(projectOf({ instance: "db-1" }, [measures("up", "node", "shop")])).toBe("shop");
    expect(projectOf({}, [measures("up", "node", "shop")])).toBe("");
  });

  it("watches a place if it looks at it and compares in the same way", () => {
    const rule = (alert: string, expr: string): Rule => ({ alert, expr });
    const groups = [
      group("demo", "", rule("IsUp", 'up{job="node"} == 1'), rule("NodeDown", 'up{job="node"} == 0')),
      group("lab", "lab", rule("LabDown", "up == 0")),
    ];
    const found = watchedBy(gone, {}, "", ["node", "web"], groups);
    expect(found.rules.map(({ alert }) => alert)).toEqual(["NodeDown"]);
    expect(found.open).toEqual(["web"]);
    expect(watchedBy(gone, {}, "lab", ["web"], groups).open).toEqual([]);
    expect(ruleFor(gone, {}, found, "watchkeep").expr).toBe('up{job=~"web"} == 0');
    const none = watchedBy(gone, {}, "", ["node"], []);
    expect(ruleFor(gone, {}, none, "watchkeep").expr).toBe('up{job!="watchkeep"} == 0');
    expect(ruleFor(gone, { job: "node", instance: "db-1:9100" }, none)).toMatchObject({
      alert: "TargetDown-db-1-9100",
      expr: 'up{job="node", instance="db-1:9100"} == 0',
    });
  });
});

describe("a wish", () => {
  const routed = (
    receiver: string | null,
    what: "default" | "route",
    ...matched: string[]
  ): RouteExplanation => ({
    at: "",
    inhibitions: [],
    labels: { alertname: "DiskLow", severity: "critical" },
    nobody: receiver === null,
    silences: [],
    words: "",
    told: [
      {
        active: true,
        receiver,
        receiver_title: "",
        path: [{ what, matchers: matched.map((name) => ({ name })) }],
      } as unknown as NotifiedReceiver,
    ],
  });
  const rule: Rule = { alert: "DiskLow", expr: "fs < 10" };
  const request: Asked = {
    rule,
    known: [],
    place: {},
    project: "",
    groups: [],
    receiver: "ann",
    covering: ["ann"],
    reach: [],
    told: [routed(null, "default")],
    whole: true,
  };

  it("is a rule and a route to who wants to know, and to nobody else", () => {
    const reach = [{ kind: "receiver", name: "ann", spec: {} }];
    expect(outcomeOf({ ...request, reach })).toEqual({
      is: "change",
      documents: [
        reach[0],
        { kind: "rule-group", name: "notify-me", spec: { project: "", rules: [rule] } },
        {
          kind: "route",
          name: "ann-disklow",
          spec: { matchers: ['alertname="DiskLow"'], receiver: "ann", order: 1 },
        },
      ],
    });
  });

  it("joins the rules of others' wishes and takes the place of one that was switched off", () => {
    const other = { alert: "Other", expr: "x" };
    const groups = [group("notify-me-shop", "shop", { ...rule, disabled: true }, other)];
    const outcome = outcomeOf({ ...request, groups, project: "shop" });
    if (outcome.is !== "change") throw new Error(outcome.is);
    expect(outcome.documents[0]).toMatchObject({
      name: "notify-me-shop",
      if_match: "7",
      spec: { rules: [{ alert: "Other" }, rule] },
    });
    expect(outcome.documents[1]).toMatchObject({ spec: { project: "shop" } });
  });

  it("changes nothing where all of it is so", () => {
    const known = { ...request, rule: undefined, known: [rule], told: [routed("ann", "default")] };
    expect(outcomeOf(known)).toEqual({ is: "done" });
    // Elsewhere in the scope others may be notified, unless the route is for this very alert.
    const part = { ...known, whole: false };
    expect(outcomeOf(part).is).toBe("change");
    expect(outcomeOf({ ...part, told: [routed("ann", "route", "severity")] }).is).toBe("change");
    expect(outcomeOf({ ...part, told: [routed("ann", "route", "alertname")] }).is).toBe("done");
    expect(outcomeOf({ ...part, told: [routed("ann", "route", "alertname", "project")] }).is).toBe("change");
    expect(outcomeOf({ ...request, told: [routed("ann", "default")] })).toMatchObject({
      documents: [{ kind: "rule-group" }],
    });
  });

  it("takes no alert from who is told by now", () => {
    const known = { ...request, rule: undefined, known: [rule], place: { instance: "db-1" } };
    expect(outcomeOf({ ...known, told: [routed("ops", "route")] })).toMatchObject({
      documents: [
        { spec: { matchers: ['alertname="DiskLow"', 'instance="db-1"'], continue: true, receiver: "ann" } },
      ],
    });
    expect(outcomeOf({ ...known, told: [routed("ops", "default")] })).toEqual({
      is: "theirs",
      title: "ops",
    });
  });
});

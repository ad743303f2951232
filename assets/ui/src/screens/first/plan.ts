/**
 * Plans the objects for a preset: a rule if nothing covers it yet, and a route to the recipient. Existing rules and
 * routes are left unchanged.
 */
import type { Declared } from "../../api/changes";
import type { NotifiedReceiver, RouteExplanation } from "../../api/notifications";
import type { Labels, Rule, RuleGroup, RuleTemplate } from "../../api/types";
import type { Sample } from "../../api/values";
import { escapePattern, writeMatcher } from "../../parts/matchers";
import { splitThreshold } from "../../parts/threshold";
import { fillTemplate } from "../rules/fillText";
import { chosenBy, confined, covers } from "./selectors";

/** Preset rules share a group; each project has its own. */
const GROUP = "notify-me";
/** Sorts before routes that have no explicit order. */
const ORDER = 1;

const equal = ([name, value]: [string, string]) => writeMatcher({ name, op: "=", value });

/** The query for which jobs collect the templates' metrics in a scope, and their projects. */
export function measured(templates: readonly RuleTemplate[], place: Labels): string {
  const names = [...new Set(templates.flatMap(({ metrics }) => metrics))];
  const matchers = [`__name__=~"${names.join("|")}"`, ...Object.entries(place).map(equal)];
  return `count by (__name__, job, project) ({${matchers.join(",")}})`;
}

/** Scrape jobs that measure all that a template needs. */
export function jobsOf({ metrics }: RuleTemplate, samples: readonly Sample[], except?: string): string[] {
  const [first = [], ...others] = metrics.map((metric) =>
    samples.filter(({ labels }) => labels.__name__ === metric).map(({ labels }) => labels.job ?? ""),
  );
  const jobs = [...new Set(first)].filter((job) => job !== except);
  return jobs.filter((job) => others.every((other) => other.includes(job)));
}

/** The project that owns a scope; empty for none or several. */
export function projectOf(place: Labels, samples: readonly Sample[]): string {
  const found = new Set(samples.map(({ labels }) => labels.project ?? ""));
  const [only = ""] = found;
  return place.project ?? (place.instance && found.size === 1 ? only : "");
}

export interface Watched {
  /** The rules that already cover it. */
  rules: Rule[];
  jobs: readonly string[];
  /** The jobs that no such rule covers. */
  open: string[];
}

/** Finds the existing rules that cover the same thing in a project's scope. */
export function watchedBy(
  template: RuleTemplate,
  place: Labels,
  project: string,
  jobs: readonly string[],
  groups: readonly Pick<RuleGroup, "spec">[],
): Watched {
  const near = groups.filter(({ spec }) => !spec.project || spec.project === project);
  const rules = near.flatMap(({ spec }) => spec.rules).filter((rule) => isLike(rule, template));
  const aside = chosenBy(template.rule.expr);
  const of = (job: string) => {
    const labels = { ...place, ...(project === "" ? {} : { project }), job };
    return rules.filter(({ expr }) => covers(expr, template.metrics, labels, aside));
  };
  return {
    rules: [...new Set(jobs.flatMap(of))],
    jobs,
    open: jobs.filter((job) => of(job).length === 0),
  };
}

/** Whether an alert compares as the template does: another threshold is as good, `== 1` is the opposite. */
function isLike({ alert, disabled, expr }: Rule, template: RuleTemplate): boolean {
  if (!alert || disabled) return false;
  const bare = expr.replace(/"(?:[^"\\]|\\.)*"/g, "");
  return splitThreshold(usual(template).expr)?.op === "==" ? /==\s*0(?![\d.])/.test(bare) : /[<>]/.test(bare);
}

/** A template's rule with its default parameters. */
function usual({ params, rule }: RuleTemplate): Rule {
  return fillTemplate(rule, Object.fromEntries(params.map(({ name, default: value }) => [name, value])));
}

/** The rule for the uncovered rest of a scope. */
export function ruleFor(
  template: RuleTemplate,
  place: Labels,
  { jobs, open }: Watched,
  except?: string,
): Rule {
  const rule = usual(template);
  const matchers = Object.entries(place).map(equal);
  if (!place.job && open.length < jobs.length) {
    matchers.push(writeMatcher({ name: "job", op: "=~", value: open.map(escapePattern).join("|") }));
  } else if (!place.job && except) {
    matchers.push(writeMatcher({ name: "job", op: "!=", value: except }));
  }
  return {
    ...rule,
    alert: [rule.alert, ...(place.instance ? [nameOf(place.instance)] : [])].join("-"),
    expr: confined(rule.expr, template.metrics, matchers),
  };
}

export interface Asked {
  /** The new rule; `undefined` if everything is covered. */
  rule: Rule | undefined;
  known: readonly Rule[];
  place: Labels;
  project: string;
  groups: readonly RuleGroup[];
  receiver: string;
  /** The existing receivers that notify all chosen recipients. */
  covering: readonly string[];
  /** The objects that create the receiver, if it does not exist. */
  reach: readonly Declared[];
  /** Who is notified of each of these alerts, in order. */
  told: readonly RouteExplanation[];
  /** Whether that holds for all alerts in the scope, not only for those without a project. */
  whole: boolean;
}

export type Outcome =
  | { is: "change"; documents: Declared[] }
  /** Nothing needs to change. */
  | { is: "done" }
  /** The default receiver is notified, and a route would take these alerts away from it. */
  | { is: "theirs"; title: string };

export function outcomeOf(request: Asked): Outcome {
  const { rule, known, place, project, groups, receiver, covering, reach, told, whole } = request;
  const reached = told.every(({ labels, told: ways }) =>
    ways.some(
      (route) => route.active && covering.includes(route.receiver ?? "") && (whole || isFor(route, labels)),
    ),
  );
  if (rule === undefined && reached) return { is: "done" };
  const byDefault = told
    .slice(0, known.length)
    .flatMap((each) => each.told)
    .find((route) => route.receiver && route.path.some(({ what }) => what === "default"));
  const theirs = byDefault?.receiver ?? receiver;
  if (!reached && theirs !== receiver) {
    return { is: "theirs", title: byDefault?.receiver_title || theirs };
  }
  const alerts = [...known, ...(rule ? [rule] : [])].map(({ alert }) => alert ?? "");
  return {
    is: "change",
    documents: [
      ...(reached ? [] : reach),
      ...(rule ? [groupWith(rule, project, groups)] : []),
      ...(reached ? [] : [routeFor(alerts, place, project, receiver, known.length > 0)]),
    ],
  };
}

/** Whether a route matches this alert by name, regardless of its other labels. */
function isFor({ path }: NotifiedReceiver, labels: Labels): boolean {
  const names = path.flatMap(({ matchers }) => matchers.map(({ name }) => name));
  return names.includes("alertname") && names.every((name) => labels[name] !== undefined);
}

function groupWith(rule: Rule, project: string, groups: readonly RuleGroup[]): Declared {
  const name = project === "" ? GROUP : `${GROUP}-${project}`;
  const group = groups.find((each) => each.name === name);
  const others = (group?.spec.rules ?? []).filter(({ alert }) => alert !== rule.alert);
  return {
    kind: "rule-group",
    name,
    ...(group ? { labels: group.labels, if_match: group.revision } : {}),
    spec: { ...(group?.spec ?? { project }), rules: [...others, rule] },
  };
}

/** `goesOn`: earlier recipients are still notified. */
function routeFor(
  alerts: readonly string[],
  place: Labels,
  project: string,
  receiver: string,
  goesOn: boolean,
): Declared {
  const { instance } = place;
  const names =
    alerts.length === 1
      ? writeMatcher({ name: "alertname", op: "=", value: alerts[0] ?? "" })
      : writeMatcher({ name: "alertname", op: "=~", value: alerts.map(escapePattern).join("|") });
  // Rules of others may leave out further labels.
  const where = instance && goesOn ? [writeMatcher({ name: "instance", op: "=", value: instance })] : [];
  return {
    kind: "route",
    name: nameOf([receiver, alerts[0], ...(goesOn ? [instance ?? ""] : [])].join("-")),
    spec: {
      ...(project === "" ? {} : { project }),
      matchers: [names, ...where],
      receiver,
      order: ORDER,
      ...(goesOn ? { continue: true } : {}),
    },
  };
}

/** A text as the name of an object, or as a part of one. */
const nameOf = (text: string) =>
  text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^-+|-+$/g, "")
    .slice(0, 250);

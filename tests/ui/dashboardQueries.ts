/** What dashboards ask Prometheus for: the selectors of their queries, and what is done with the answers. */
import { parser } from "@prometheus-io/lezer-promql";

export type Json = Record<string, unknown>;

export interface Matcher {
  label: string;
  op: string;
  value: string;
}

export interface Selected {
  metric: string;
  matchers: readonly Matcher[];
  /** It is asked how fast it grows. */
  grows: boolean;
  /** It is asked for quantiles of its buckets. */
  hasBuckets: boolean;
  /** A value that a comparison lets pass. */
  passes: number | undefined;
}

export interface Question {
  selected: readonly Selected[];
  /** All that it speaks of: by which it selects, adds up, joins and names. */
  labels: readonly string[];
}

type Node = ReturnType<typeof parser.parse>["topNode"];

const variable = /\$([a-zA-Z_]\w*)|\$\{([a-zA-Z_]\w*)[^{}]*\}|\[\[(\w+)[^\]]*\]\]/g;
/** So many of a pattern: more would only be more of the same. */
export const ALTERNATIVES = [0, 1, 2] as const;
/** Lengths of time that Grafana fills in. */
const clock: Record<string, string> = { __range_s: "60", __range_ms: "60000", __interval_ms: "60000" };

/** Questions of panels and of variables; `usual` is chosen of whatever has no other value. */
export function questionsOf(dashboard: Json, usual: string): Question[] {
  const variables = variablesOf(dashboard);
  const chosen = chosenOf(variables, usual);
  const all = [...targetsOf(dashboard), ...variables];
  return all.map(({ expr, legend }) => questionOf(filled(expr, chosen, usual), legend));
}

interface Target {
  expr: string;
  /** `{{label}}`: labels that are looked for. */
  legend: string;
}

/** Whatever has an `expr`, wherever it stands. */
function targetsOf(value: unknown): Target[] {
  if (Array.isArray(value)) return value.flatMap(targetsOf);
  if (typeof value !== "object" || value === null) return [];
  const { expr, legendFormat } = value as Json;
  const own = typeof expr === "string" ? [{ expr, legend: String(legendFormat ?? "") }] : [];
  return [...own, ...Object.values(value).flatMap(targetsOf)];
}

interface Variable extends Target {
  name: string;
  /** The only label that it asks for. */
  label: string | undefined;
  regex: string;
  /** Known without asking; empty = it is not. */
  value: string;
}

function variablesOf(dashboard: Json): Variable[] {
  const { list = [] } = (dashboard.templating ?? {}) as { list?: Json[] };
  return list.map(({ name, type, query, regex, current, includeAll, allValue }) => {
    const asked = String((query as Json | undefined)?.query ?? query ?? "");
    const common = { name: String(name), regex: String(regex ?? "") };
    if (type !== "query") {
      const saved = String([(current as Json | undefined)?.value].flat()[0] ?? "");
      // `text : value`
      const offered = asked.split(",")[0]?.split(" : ").at(-1)?.trim() ?? "";
      const value = saved === "" || saved.startsWith("$__") ? offered : saved;
      return { ...common, expr: "", legend: "", label: undefined, value };
    }
    const [, selector, label] = /^\s*label_values\(([\s\S]+),\s*(\w+)\s*\)\s*$/.exec(asked) ?? [];
    const [, result] = /^\s*query_result\(([\s\S]+)\)\s*$/.exec(asked) ?? [];
    const series = /^\s*(label_\w+|metrics)\(/.test(asked) ? "" : asked;
    // Of whole series a pattern cuts out what stands behind a label.
    const wanted = [...common.regex.replaceAll("\\b", "").matchAll(/(\w+)="/g)];
    const value = includeAll === true ? String(allValue ?? "") : "";
    const legend = label ? `{{${label}}}` : wanted.map(([, name]) => `{{${name}}}`).join();
    return { ...common, expr: selector ?? result ?? series, legend, label, value };
  });
}

/** What a reader who chooses nothing sees of each variable. */
function chosenOf(variables: readonly Variable[], usual: string): ReadonlyMap<string, string> {
  const chosen = new Map<string, string>();
  for (const { name, expr, label, regex, value } of variables) {
    if (value !== "") chosen.set(name, filled(value, chosen, usual));
    else if (label) {
      const [first] = questionOf(filled(expr, chosen, usual), "").selected;
      chosen.set(name, cut((first && valuesOf(label, first.matchers, usual)[0]) ?? usual, regex));
    }
  }
  return chosen;
}

function filled(text: string, chosen: ReadonlyMap<string, string>, usual: string): string {
  return text.replace(variable, (_, plain?: string, braced?: string, old?: string) => {
    const name = plain ?? braced ?? old ?? "";
    return chosen.get(name) ?? clock[name] ?? (name.startsWith("__") ? "1m" : usual);
  });
}

/** The part that a variable's pattern is about. */
function cut(value: string, pattern: string): string {
  const [, inner = `^${pattern}$`] = /^\/(.*)\/\w*$/.exec(pattern) ?? [];
  return (pattern === "" ? undefined : new RegExp(inner).exec(value)?.[1]) ?? value;
}

function questionOf(expr: string, legend: string): Question {
  const selected: Selected[] = [];
  const labels = new Set<string>();
  const textOf = ({ from, to }: Pick<Node, "from" | "to">) => expr.slice(from, to);
  parser.parse(expr).iterate({
    enter: (place) => {
      if (place.name === "LabelName") labels.add(textOf(place));
      if (place.name === "VectorSelector" && !isLeftOut(place.node))
        selected.push(...selectedOf(place.node, textOf));
    },
  });
  for (const [, label = ""] of legend.matchAll(/\{\{\s*([a-zA-Z]\w*)\s*\}\}/g)) labels.add(label);
  labels.delete("__name__");
  return { selected, labels: [...labels] };
}

/** What takes series away, `… unless this`, is not there. */
function isLeftOut({ parent, prevSibling }: Node): boolean {
  if (parent === null) return false;
  return (prevSibling !== null && parent.getChild("Unless") !== null) || isLeftOut(parent);
}

function selectedOf(selector: Node, textOf: (node: Node) => string): Selected[] {
  const within = selector.getChild("LabelMatchers")?.getChildren("UnquotedLabelMatcher") ?? [];
  const matchers = within.map((matcher): Matcher => {
    const [label = "", op = "", value = ""] = ["LabelName", "MatchOp", "StringLiteral"].map((part) => {
      const found = matcher.getChild(part);
      return found ? textOf(found) : "";
    });
    const plain = plainOf(value);
    // What "All" stands for is the value of no label: a repeated row, which asks so, has one value each time.
    return { label, op: op === "=" && /^\.[*+]$/.test(plain) ? "=~" : op, value: plain };
  });
  const name = selector.getChild("Identifier");
  const named = matchers.find(({ label }) => label === "__name__");
  const metric = name ? textOf(name) : named && valuesOf("__name__", [named], "")[0];
  // A pattern may stand for what is no name.
  if (!metric || !/^[a-zA-Z_:][\w:]*$/.test(metric)) return [];
  const around = callsAround(selector, textOf);
  return [
    {
      metric,
      matchers: matchers.filter((matcher) => matcher !== named),
      grows: around.some((call) => /^(i?rate|increase)$/.test(call)),
      hasBuckets: around.includes("histogram_quantile"),
      passes: passing(selector, textOf),
    },
  ];
}

/** What a literal says. Flags of patterns are left out: what matches without them does so with them, too. */
function plainOf(literal: string): string {
  const inner = literal.slice(1, -1);
  const plain = literal.startsWith("`") ? inner : inner.replace(/\\(.)/g, "$1");
  return plain.replace(/\(\?[a-zA-Z]+\)/g, "").replace(/\(\?[a-zA-Z]+:/g, "(?:");
}

function callsAround({ parent }: Node, textOf: (node: Node) => string): string[] {
  if (parent === null) return [];
  const called = parent.getChild("FunctionIdentifier");
  return [...(called ? [textOf(called)] : []), ...callsAround(parent, textOf)];
}

/** Compared with a number before anything is calculated with it. */
function passing(selector: Node, textOf: (node: Node) => string): number | undefined {
  let inner = selector;
  while (inner.parent && inner.parent.name !== "BinaryExpr") inner = inner.parent;
  // With `bool` all of them pass.
  const compared = inner.parent?.getChild("BoolModifier")
    ? null
    : inner.parent?.getChild("NumberDurationLiteral");
  const op = inner.nextSibling?.name ?? "";
  const size = compared ? Number(textOf(compared)) : Number.NaN;
  if (Number.isNaN(size)) return undefined;
  return { Eql: size, Gte: size, Lte: size, Gtr: size + 1, Neq: size + 1, Lss: size - 1 }[op];
}

/**
 * Values that all matchers of a label let pass: the usual one, else one for each alternative. An empty one
 * means that the series has no such label.
 */
export function valuesOf(label: string, matchers: readonly Matcher[], usual: string): string[] {
  const own = matchers.filter((matcher) => matcher.label === label);
  const isFine = (value: string) => own.every((matcher) => passes(matcher, value));
  if (usual !== "" && isFine(usual)) return [usual];
  const asked = own.flatMap(({ op, value }) => {
    if (op === "=") return isFine(value) ? [value] : [];
    return op === "=~" ? ALTERNATIVES.flatMap((pick) => samplesOf(value, pick).find(isFine) ?? []) : [];
  });
  return [...new Set(asked.length > 0 ? asked : ["other", ""].filter(isFine))];
}

function passes({ op, value }: Matcher, given: string): boolean {
  const isAlike = op.endsWith("~") ? new RegExp(`^(?:${value})$`).test(given) : value === given;
  return isAlike === op.startsWith("=");
}

/** Texts of which a pattern may match one: of several alternatives the one that is picked. */
function samplesOf(pattern: string, pick: number): string[] {
  const picked = (choices: string) => {
    const all = choices.split("|");
    return all[pick % all.length] ?? "";
  };
  let plain = pattern;
  for (let before = ""; before !== plain; )
    [before, plain] = [plain, plain.replace(/\((?:\?:)?([^()]*)\)[?*+]?/g, (_, inner) => picked(inner))];
  plain = picked(plain)
    .replace(/\[\^[^\]]*\][*+?]?/g, "x")
    .replace(/\[(.)[^\]]*\][*+?]?/g, "$1")
    .replace(/(?<!\\)\.[*+]/g, "")
    .replace(/(?<!\\)\./g, "0")
    .replace(/(?<!\\)\?/g, "")
    .replace(/\\(.)/g, "$1")
    .replace(/[\^$]/g, "");
  return [plain, `${plain}x`, `x${plain}`];
}

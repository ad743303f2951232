/** The variables of a dashboard, as it declares them. */
import { type Fields, fields, items, number, pattern, text } from "./json";

export type VariableKind = "query" | "custom" | "interval" | "datasource" | "constant" | "textbox" | "adhoc";
const kinds: readonly VariableKind[] = [
  "query",
  "custom",
  "interval",
  "datasource",
  "constant",
  "textbox",
  "adhoc",
];

export interface Option {
  value: string;
  text: string;
}

export interface Variable {
  name: string;
  label: string;
  kind: VariableKind;
  /** Not shown to the user. */
  hidden: boolean;
  /** Allows several values. */
  multi: boolean;
  /** Offers "All"; `pattern` is its custom value, if set. */
  all: boolean;
  pattern: string | undefined;
  /** The query, or the list of options. */
  query: string;
  /** The uid of its data source. */
  source?: string | undefined;
  regex: string;
  sort: number;
  /** The selection saved with the dashboard. */
  saved: readonly string[];
  /** The options known without a query. */
  options: readonly Option[];
}

/** The value for "All" in URLs and saved dashboards. */
export const ALL = "$__all";
/** The prefix of an automatic interval's value. */
export const AUTO = "$__auto";

export function variablesOf(model: Fields): Variable[] {
  return items(fields(model.templating).list).flatMap((raw) => {
    const kind = kinds.find((known) => known === raw.type);
    const name = text(raw.name);
    return kind === undefined || name === undefined ? [] : [variableOf(raw, kind, name)];
  });
}

function variableOf(raw: Fields, kind: VariableKind, name: string): Variable {
  // Newer dashboards store the query as an object.
  const query = text(raw.query) ?? text(fields(raw.query).query) ?? text(raw.definition) ?? "";
  const current = fields(raw.current).value;
  const saved = (Array.isArray(current) ? current : [current]).flatMap(
    (value) => text(String(value ?? "")) ?? [],
  );
  const choosable = kind === "query" || kind === "custom";
  return {
    name,
    label: text(raw.label) ?? name,
    kind,
    hidden: raw.hide === 2 || kind === "constant" || kind === "datasource",
    multi: choosable && raw.multi === true,
    all: choosable && raw.includeAll === true,
    pattern: text(raw.allValue),
    query,
    source: text(fields(raw.datasource).uid),
    regex: text(raw.regex) ?? "",
    sort: number(raw.sort) ?? 0,
    saved: kind === "adhoc" ? savedFilters(raw) : saved,
    options: unique([
      ...(kind === "interval" && raw.auto === true
        ? [{ value: `${AUTO}_interval_${name}`, text: "auto" }]
        : []),
      ...optionsOf(kind, query),
    ]),
  };
}

/** `key|op|value`, as in URLs. */
function savedFilters(raw: Fields): string[] {
  return items(raw.filters).map(({ key, operator, value }) =>
    [key, operator ?? "=", value].map(String).join("|"),
  );
}

function optionsOf(kind: VariableKind, query: string): Option[] {
  switch (kind) {
    case "custom":
      return customOptions(query);
    case "interval":
      return query.split(",").flatMap((value) => (value.trim() ? [plainOption(value.trim())] : []));
    case "datasource":
      return [plainOption("prometheus")];
    case "constant":
      return [plainOption(query)];
    default:
      return [];
  }
}

/** Keeps the first option with each value: a select rejects duplicates. */
export function unique(options: readonly Option[]): Option[] {
  const known = new Set<string>();
  return options.filter(({ value }) => !known.has(value) && known.add(value));
}

const plainOption = (value: string): Option => ({ value, text: value });

/** `a, b : c, d\,e`: the text comes before the value. */
function customOptions(query: string): Option[] {
  const parts = query.match(/(?:\\,|[^,])+/g) ?? [];
  return parts.flatMap((part) => {
    const plain = part.replaceAll("\\,", ",").trim();
    const [, label, value] = /^(.+)\s:\s(.+)$/s.exec(plain) ?? [];
    if (plain === "") return [];
    return [label && value ? { text: label.trim(), value: value.trim() } : plainOption(plain)];
  });
}

/** Turns a query result into options: filtered and cut by `regex`, then sorted. */
export function choicesOf(
  { regex, sort }: Pick<Variable, "regex" | "sort">,
  found: readonly string[],
): Option[] {
  const wanted = regex === "" ? undefined : pattern(regex);
  const options = found.flatMap((value) => (wanted ? (cut(wanted, value) ?? []) : [plainOption(value)]));
  return sorted(unique(options), sort);
}

function cut(wanted: RegExp, value: string): Option | undefined {
  const match = wanted.exec(value);
  if (!match) return undefined;
  const { value: own, text: label } = match.groups ?? {};
  const found = own ?? label ?? match[1] ?? value;
  return { value: found, text: label ?? found };
}

/** 1 to 8: by text, by first number, case-insensitive, natural order; even numbers are descending. */
function sorted(options: Option[], sort: number): Option[] {
  const size = (option: Option) => Number(/-?\d+(\.\d+)?/.exec(option.text)?.[0] ?? Number.POSITIVE_INFINITY);
  const orders: ((a: Option, b: Option) => number)[] = [
    (a, b) => (a.text < b.text ? -1 : Number(a.text > b.text)),
    (a, b) => size(a) - size(b) || a.text.localeCompare(b.text),
    (a, b) => a.text.localeCompare(b.text, undefined, { sensitivity: "base" }),
    (a, b) => a.text.localeCompare(b.text, undefined, { numeric: true }),
  ];
  const order = orders[Math.ceil(sort / 2) - 1];
  if (order === undefined) return options;
  const direction = sort % 2 === 0 ? -1 : 1;
  return options.sort((a, b) => direction * order(a, b));
}

/** The Prometheus request for a variable's options. */
export type Ask =
  | { ask: "values"; label: string; match: string | undefined }
  | { ask: "names"; match: string | undefined }
  | { ask: "metrics"; pattern: string }
  | { ask: "result"; expr: string }
  | { ask: "series"; match: string };

/** Reads `label_values(up, job)` and the other functions that Grafana has for it. */
export function askOf(query: string): Ask {
  const [, name, inner = ""] = /^\s*(\w+)\(([\s\S]*)\)\s*$/.exec(query) ?? [];
  switch (name) {
    case "label_values": {
      const [, match, label] = /^(?:([\s\S]*),)?\s*([\w.]+)\s*$/.exec(inner) ?? [];
      // Prometheus will report the error.
      if (label === undefined) return { ask: "series", match: query.trim() };
      // Prometheus rejects a selector that matches everything.
      const isAny = /^\s*(\{\s*\})?\s*$/.test(match ?? "");
      return { ask: "values", label, match: isAny ? undefined : match?.trim() };
    }
    case "label_names":
      return { ask: "names", match: text(inner.trim()) };
    case "metrics":
      return { ask: "metrics", pattern: inner.trim() };
    case "query_result":
      return { ask: "result", expr: inner.trim() };
    default:
      return { ask: "series", match: query.trim() };
  }
}

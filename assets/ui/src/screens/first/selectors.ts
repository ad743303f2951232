/** The series that a rule looks at, as far as its selectors say. */
import type { Labels } from "../../api/types";

const BRACES = '\\{(?:[^"}]|"(?:[^"\\\\]|\\\\.)*")*\\}';
const MATCHER = /([A-Za-z_]\w*)\s*(=~|!~|!=|=)\s*"((?:[^"\\]|\\.)*)"/g;

/** Selectors of a metric; what is in braces is a group of its own. */
const selectors = (metric: string) => new RegExp(`(?<![\\w:])${metric}(?![\\w:])(?:\\s*(${BRACES}))?`, "g");

/** Restricts an expression to the series that also have these matchers. */
export function confined(expr: string, metrics: readonly string[], matchers: readonly string[]): string {
  if (matchers.length === 0) return expr;
  return metrics.reduce(
    (whole, metric) =>
      whole.replace(selectors(metric), (_, braces: string | undefined) => {
        const own = braces?.slice(1, -1).trim() ?? "";
        return `${metric}{${[...matchers, ...(own === "" ? [] : [own])].join(", ")}}`;
      }),
    expr,
  );
}

/**
 * Whether the expression looks at all series of these metrics that have the labels. `aside` are labels that
 * only choose among them, such as the type of a file system.
 */
export function covers(
  expr: string,
  metrics: readonly string[],
  labels: Labels,
  aside: readonly string[],
): boolean {
  return metrics.every((metric) => {
    const found = [...expr.matchAll(selectors(metric))];
    return (
      found.length > 0 &&
      found.every(([, braces = ""]) =>
        [...braces.matchAll(MATCHER)].every(
          ([, name = "", op = "", value = ""]) =>
            aside.includes(name) || holds(op, plain(value), labels[name] ?? ""),
        ),
      )
    );
  });
}

/** Names of the labels in its selectors. */
export function chosenBy(expr: string): string[] {
  return [...expr.matchAll(MATCHER)].map(([, name = ""]) => name);
}

const plain = (value: string) => value.replace(/\\(.)/g, "$1");

function holds(op: string, value: string, have: string): boolean {
  if (op === "=") return have === value;
  if (op === "!=") return have !== value;
  try {
    return new RegExp(`^(?:${value})$`).test(have) === (op === "=~");
  } catch {
    // A pattern that JavaScript reads differently cannot be evaluated here.
    return false;
  }
}

/** The labels that identify a scope. */
const PLACES = ["project", "job", "instance"];

/** The single scope that an expression names, if any. */
export function placeOf(expr: string): Labels {
  const named = [...expr.matchAll(MATCHER)].filter(([, , op]) => op === "=");
  return Object.fromEntries(
    PLACES.flatMap((label) => {
      const own = named.filter(([, name]) => name === label);
      const values = new Set(own.map(([, , , value = ""]) => plain(value)));
      const [only = ""] = values;
      return values.size === 1 && only !== "" ? [[label, only]] : [];
    }),
  );
}

/** Dashboard-wide filters (`adhoc` variables): matchers added to every selector of an expression. */
import { writeMatcher } from "../matchers";
import type { Chosens } from "./interpolate";
import type { Variable } from "./variables";

/** Strings, durations and numbers, names, what is around label lists, any other sign. */
export const token =
  /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|#[^\n]*|\d[\w.]*|[a-zA-Z_:][\w:.]*|\s+|[\s\S]/g;
const beforeLabels = /^(by|without|on|ignoring|group_left|group_right)$/i;
const words =
  /^(bool|offset|and|or|unless|atan2|inf|nan|start|end|by|without|on|ignoring|group_left|group_right)$/i;

/** The expression with these matchers in each of its selectors. */
export function withMatchers(expr: string, matchers: readonly string[]): string {
  if (matchers.length === 0) return expr;
  const added = matchers.join(",");
  const tokens = expr.match(token) ?? [];
  const next = (at: number) => tokens.slice(at + 1).find((each) => !/^(\s|#)/.test(each)) ?? "";
  let [depth, labels, within] = [0, -1, false];
  return tokens
    .map((each, at) => {
      if (each === "(") depth += 1;
      if (each === ")") {
        depth -= 1;
        if (depth === labels) labels = -1;
      }
      if (beforeLabels.test(each) && next(at) === "(") labels = depth;
      if (each === "{" || each === "}") {
        within = each === "{";
        if (!within) return each;
        return next(at) === "}" ? `{${added}` : `{${added},`;
      }
      const isName = /^[a-zA-Z_:]/.test(each) && !words.test(each);
      if (!isName || within || labels >= 0) return each;
      // A function, an aggregation with its labels before the series, or a metric with matchers.
      const after = next(at);
      return after === "(" || after === "{" || beforeLabels.test(after) ? each : `${each}{${added}}`;
    })
    .join("");
}

/** Converts `key|op|value` from the URL to a matcher; `undefined` if it is invalid. */
export function matcherOf(filter: string): string | undefined {
  const [name = "", op = "", ...rest] = filter.split("|");
  const known = (["=", "!=", "=~", "!~"] as const).find((each) => each === op);
  return known && /^[a-zA-Z_]\w*$/.test(name)
    ? writeMatcher({ name, op: known, value: rest.join("|") })
    : undefined;
}

/** The matchers of all `adhoc` variables. */
export function filtersOf(variables: readonly Variable[], chosens: Chosens): string[] {
  const filters = variables
    .filter(({ kind }) => kind === "adhoc")
    .flatMap(({ name }) => chosens[name]?.values ?? []);
  return filters.flatMap((filter) => matcherOf(filter) ?? []);
}

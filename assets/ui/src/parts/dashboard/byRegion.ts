/** Keeps servers of the same name apart in a query over all regions. */
import { token } from "./filters";

/** The lists such as `by (a, b)`, with the index of their opening parenthesis. */
function labelLists(tokens: readonly string[]) {
  const code = tokens.map((text, at) => ({ text, at })).filter(({ text }) => !/^[\s#]/.test(text));
  return code.flatMap(({ text, at }, index) => {
    const keyword = code[index - 1]?.text.toLowerCase() ?? "";
    if (text !== "(" || !/^(by|on|ignoring|group_left|group_right)$/.test(keyword)) return [];
    const labels = tokens.slice(at + 1, tokens.indexOf(")", at)).map((it) => it.replace(/["'`]/g, ""));
    return [{ keyword, at, labels }];
  });
}

/** Adds `region` to each `by (…)` and `on (…)` that names `instance`. */
export function byRegion(expr: string): string {
  const tokens: string[] = expr.match(token) ?? [];
  for (const { keyword, at, labels } of labelLists(tokens)) {
    if (keyword === "by" || keyword === "on") {
      if (labels.includes("instance") && !labels.includes("region")) tokens[at] = "(region, ";
    } else if (labels.includes(keyword === "ignoring" ? "instance" : "region")) {
      // With the added label, such a join would match nothing or be invalid.
      return expr;
    }
  }
  return tokens.join("");
}

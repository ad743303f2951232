/** What an expression is compared with: the number at which a rule fires. */

export const operators = [">", ">=", "<", "<=", "==", "!="] as const;
export type Operator = (typeof operators)[number];

/** A number as PromQL writes it, for patterns. */
export const NUMBER = "[-+]?(?:\\d+\\.?\\d*(?:[eE][-+]?\\d+)?|\\.\\d+)";
const comparison = new RegExp(`^([\\s\\S]*?)\\s*(==|!=|>=|<=|>|<)\\s*(${NUMBER})\\s*$`);

interface Split {
  left: string;
  op: Operator;
  threshold: string;
}

/** A comparison with a number at the end of an expression, outside all brackets. */
export function splitThreshold(expr: string): Split | undefined {
  const found = comparison.exec(expr);
  if (found === null) return undefined;
  const [, left = "", op, threshold = ""] = found;
  // Within brackets, or the second of two comparisons: not what the whole is compared with.
  if (!balanced(left) || left.trim() === "" || /\b(and|or|unless|bool)\s*$/.test(left)) return undefined;
  return /\b(and|or|unless)\b/.test(outside(left)) ? undefined : { left, op: op as Operator, threshold };
}

function balanced(text: string): boolean {
  const bare = text.replace(/"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`/g, "");
  const count = (sign: string) => bare.split(sign).length;
  return count("(") === count(")") && count("{") === count("}") && count("[") === count("]");
}

/** The text with blanks in place of its strings and of all that is in brackets. */
function outside(text: string): string {
  const blank = (part: string) => " ".repeat(part.length);
  let bare = text.replace(/"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`/g, blank);
  for (let before = ""; before !== bare; ) {
    before = bare;
    bare = bare.replace(/\([^()]*\)|\{[^{}]*\}|\[[^[\]]*\]/g, blank);
  }
  return bare;
}

/** Like `splitThreshold`, also where `and` or `unless` follows the number; `guard` is the text from there on. */
export function splitGuarded(expr: string): (Split & { guard: string }) | undefined {
  const bare = outside(expr);
  const at = /\bor\b|#/.test(bare) ? -1 : bare.search(/\b(and|unless)\b/);
  const split = splitThreshold(at < 0 ? expr : expr.slice(0, at));
  return split && { ...split, guard: at < 0 ? "" : ` ${expr.slice(at)}` };
}

/** The same condition with its number at the end: `a < 10 and b` as `(a and b) < 10`. */
export function thresholdLast(expr: string): string {
  const split = splitGuarded(expr);
  return split?.guard ? `(${split.left}${split.guard}) ${split.op} ${split.threshold}` : expr;
}

/** Splits a rule into the watched expression and its threshold; without a threshold, returns the whole expression. */
export function watched(expr: string): { expr: string; threshold?: number; above?: boolean } {
  const split = splitGuarded(expr);
  if (split === undefined) return { expr };
  return {
    expr: split.left + split.guard,
    threshold: Number(split.threshold),
    above: split.op.startsWith(">"),
  };
}

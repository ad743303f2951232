/** Infers the unit of an expression that is one metric, possibly aggregated, as a rate or as a ratio. */
import type { Unit } from "../chart/unit";
import { unitOf } from "./anyMetric";

/** Functions that keep the unit, with their grouping; `topk` and the like take a number first. */
const around =
  /^(?:sum|avg|min|max|topk|bottomk|quantile|(?:avg|min|max|last|quantile)_over_time|abs|sort|sort_desc)\s*(?:(?:by|without)\s*\([^()]*\)\s*)?\((?:\s*[\d.]+\s*,)?([\s\S]*)\)\s*(?:(?:by|without)\s*\([^()]*\))?$/;
const rates = /^(?:rate|irate|deriv)\s*\(([\s\S]*)\)$/;
const selector =
  /^([a-zA-Z_:][a-zA-Z0-9_:]*)\s*(?:\{(?:[^{}"]|"(?:[^"\\]|\\.)*")*\})?\s*(?:\[[^[\]]*\])?(?:\s+offset\s+\w+)?$/;

export function unitOfExpr(expr: string): Unit {
  const text = expr.trim();
  const [either = "number", ...others] = /\sor\s/.test(text) ? text.split(/\sor\s/).map(unitOfExpr) : [];
  if (either !== "number" && others.every((unit) => unit === either)) return either;
  const rest = /^1\s*-([\s\S]*)$/.exec(text)?.[1];
  if (rest !== undefined) return unitOfExpr(rest) === "ratio" ? "ratio" : "number";
  // Only a slash outside of quotes divides.
  const [, part = "", whole = ""] = /^((?:[^"/]|"(?:[^"\\]|\\.)*")+)\/([\s\S]+)$/.exec(text) ?? [];
  if (part && unitOfExpr(part) === "bytes" && unitOfExpr(whole) === "bytes") return "ratio";
  const inner = around.exec(text)?.[1];
  if (inner !== undefined) return unitOfExpr(inner);
  const rated = rates.exec(text)?.[1];
  const name = selector.exec((rated ?? text).trim())?.[1];
  if (name === undefined) return "number";
  // A raw counter's unit: seconds, bytes or a number.
  return unitOf(name, rated !== undefined);
}

/** Value mappings: for example, `0` is "down" in red. */
import type { Value } from "./frames";
import { type Fields, fields, items, number, pattern, text } from "./json";

export interface Mapped {
  text: string | undefined;
  colour: string | undefined;
}
export type Mapping = (value: Value) => Mapped | undefined;

const resultOf = (result: Fields): Mapped => ({ text: text(result.text), colour: text(result.color) });

export function mappingsOf(value: unknown): Mapping[] {
  return items(value).flatMap((mapping) => mappingOf(mapping) ?? []);
}

function mappingOf(mapping: Fields): Mapping | undefined {
  const options = fields(mapping.options);
  const result = resultOf(fields(options.result));
  switch (mapping.type) {
    case "value":
      return (value) => {
        const key = String(value ?? "null");
        return Object.hasOwn(options, key) ? resultOf(fields(options[key])) : undefined;
      };
    case "range": {
      const from = number(options.from) ?? Number.NEGATIVE_INFINITY;
      const to = number(options.to) ?? Number.POSITIVE_INFINITY;
      return (value) => (typeof value === "number" && value >= from && value <= to ? result : undefined);
    }
    case "regex": {
      const wanted = pattern(text(options.pattern) ?? "");
      return (value) => {
        if (typeof value !== "string" || !wanted?.test(value)) return undefined;
        return { ...result, text: result.text && value.replace(wanted, result.text) };
      };
    }
    case "special":
      return (value) => (isSpecial(value, options.match) ? result : undefined);
    default:
      return ofOld(mapping);
  }
}

function isSpecial(value: Value, match: unknown): boolean {
  if (match === "null" || match === "nan" || match === "null+nan") return value === null;
  return match === "empty" && value === "";
}

/** As Grafana 7 wrote them: the type is a number. */
function ofOld({ type, value, from, to, text: label }: Fields): Mapping | undefined {
  const result = { text: text(label), colour: undefined };
  if (type === 1) return (each) => (String(each ?? "null") === String(value) ? result : undefined);
  if (type !== 2) return undefined;
  const [low, high] = [number(from), number(to)];
  if (low === undefined || high === undefined) return undefined;
  return (each) => (typeof each === "number" && each >= low && each <= high ? result : undefined);
}

/** The first matching mapping. */
export function mapped(value: Value, mappings: readonly Mapping[]): Mapped | undefined {
  for (const mapping of mappings) {
    const found = mapping(value);
    if (found) return found;
  }
  return undefined;
}

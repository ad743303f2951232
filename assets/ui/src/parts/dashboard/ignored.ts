/**
 * The settings of a panel that the portal does not apply, according to `supported.json`. The import reads the
 * same file: `src/programs/dashboard/ignored.rs` describes its format, and both must pass `ignored.examples.json`.
 */
import { type Fields, fields, items, text } from "./json";
import supported from "./supported.json";

/** Sorted paths, such as `custom.transform=constant`. */
export function ignoredOf(panel: Fields): string[] {
  const rule = ruleFor(supported.panels, text(panel.type) ?? "");
  if (rule === undefined) return [];
  const config = fields(panel.fieldConfig);
  const overrides = items(config.overrides);
  const steps = items(panel.transformations).filter((step) => !isOff(step));
  const found = [
    ...check(supported.common, panel, ""),
    ...check(rule, panel, ""),
    ...check(supported.field, config.defaults, ""),
    ...overrides.flatMap(({ matcher, properties }) => [
      ...checkById(supported.matchers, fields(matcher), "matcher"),
      ...items(properties).flatMap((property) => check(supported.field, nested(property), "")),
    ]),
    ...check(supported.transformation, steps, "transformation"),
    ...steps.flatMap((step) => checkById(supported.transformations, step, "transformation")),
  ];
  return [...new Set(found)].sort();
}

function nested({ id, value }: Fields): unknown {
  const [name = "", ...rest] = (text(id) ?? "").split(".");
  return { [name]: rest.length === 0 ? value : { [rest.join(".")]: value } };
}

function checkById(rules: Fields, { id, options }: Fields, kind: string): string[] {
  const name = text(id) ?? "";
  const rule = ruleFor(rules, name);
  return rule === undefined ? [`${kind}.${name}`] : check(rule, options, `${kind}.${name}`);
}

function check(rule: unknown, value: unknown, path: string): string[] {
  if (rule === true || isUnset(value) || isOff(value)) return [];
  if (rule === undefined) return [path];
  if (Array.isArray(value)) return value.flatMap((item) => check(rule, item, path));
  if (typeof rule === "string") {
    if (typeof value !== "string" && typeof value !== "number") return [path];
    const word = String(value);
    return lists(rule, word) || lists(rule, word.replace(/\d+/g, "#")) ? [] : [`${path}=${word}`];
  }
  return Object.entries(fields(value)).flatMap(([key, inner]) =>
    check(ruleFor(fields(rule), key), inner, path === "" ? key : `${path}.${key}`),
  );
}

function ruleFor(rules: Fields, key: string): unknown {
  if (lists(text(rules["+"]) ?? "", key)) return true;
  const rule = Object.hasOwn(rules, key) ? rules[key] : rules["*"];
  return typeof rule === "string" && rule.startsWith("@") ? (supported as Fields)[rule.slice(1)] : rule;
}

const lists = (words: string, word: string) => word !== "" && words.split(" ").includes(word);
const isOff = (value: unknown) => fields(value).hide === true || fields(value).disabled === true;

function isUnset(value: unknown): boolean {
  if (value === undefined || value === null || value === false || value === "") return true;
  return typeof value === "object" && Object.values(value).every(isUnset);
}

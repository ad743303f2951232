/** Which columns and rows stay, in which order, under which names. */
import { type Field, type Frame, lengthOf, titleOf, type Value } from "../frames";
import { type Fields, fields, items, list, number, pattern, text } from "../json";
import { atPlaces, findField, isNamed } from "./columns";

export function organize(frames: readonly Frame[], options: Fields): Frame[] {
  const [excluded, included] = [fields(options.excludeByName), fields(options.includeByName)];
  const [names, order] = [fields(options.renameByName), fields(options.indexByName)];
  const optionFor = (of: Fields, field: Field) => of[titleOf(field)] ?? of[field.name];
  const only = Object.values(included).includes(true);
  return frames.map((frame) => {
    const kept = frame.fields.filter(
      (field) => optionFor(excluded, field) !== true && (!only || optionFor(included, field) === true),
    );
    const place = (field: Field) => number(optionFor(order, field)) ?? Number.MAX_SAFE_INTEGER;
    const sorted = Object.keys(order).length > 0 ? [...kept].sort((a, b) => place(a) - place(b)) : kept;
    return {
      ...frame,
      fields: sorted.map((field) => {
        const name = text(optionFor(names, field));
        return name ? { ...field, title: name } : field;
      }),
    };
  });
}

export function filterFieldsByName(frames: readonly Frame[], { include, exclude }: Fields): Frame[] {
  const holds = (matcher: unknown) => {
    const names = list(fields(matcher).names);
    const wanted = text(matcher) ?? text(fields(matcher).pattern);
    const matches = wanted === undefined ? undefined : pattern(wanted);
    if (names.length === 0 && matches === undefined) return undefined;
    return (field: Field) =>
      names.some((name) => isNamed(field, name)) || matches?.test(titleOf(field)) === true;
  };
  const [stays, goes] = [holds(include), holds(exclude)];
  const left = frames.map((frame) => ({
    ...frame,
    fields: frame.fields.filter((field) => (stays?.(field) ?? true) && !(goes?.(field) ?? false)),
  }));
  return left.filter((frame) => frame.fields.some(({ type }) => type !== "time"));
}

export function filterByRefId(frames: readonly Frame[], { include }: Fields): Frame[] {
  const wanted = text(include);
  if (wanted === undefined) return [...frames];
  const matches = pattern(wanted.startsWith("/") ? wanted : `(?:${wanted})`);
  return frames.filter(({ refId }) => matches?.test(refId));
}

export function renameByRegex(frames: readonly Frame[], { regex, renamePattern }: Fields): Frame[] {
  const wanted = pattern(text(regex) ?? "(?!)");
  if (wanted === undefined) return [...frames];
  const rename = (field: Field) =>
    field.type === "time"
      ? field
      : { ...field, title: titleOf(field).replace(wanted, String(renamePattern ?? "$1")) };
  return frames.map((frame) => ({ ...frame, fields: frame.fields.map(rename) }));
}

export function compared(a: Value | undefined, b: Value | undefined): number {
  if (typeof a === "number" && typeof b === "number") return a - b;
  return String(a ?? "").localeCompare(String(b ?? ""), undefined, { numeric: true });
}

export function sortBy(frames: readonly Frame[], options: Fields): Frame[] {
  const [{ field: name, desc } = {} as Fields] = items(options.sort);
  return frames.map((frame) => {
    const field = findField(frame, name);
    if (field === undefined) return frame;
    const places = [...Array(lengthOf(frame)).keys()];
    places.sort((a, b) => (desc === true ? -1 : 1) * compared(field.values[a], field.values[b]));
    return atPlaces(frame, places);
  });
}

export function limit(frames: readonly Frame[], { limitField }: Fields): Frame[] {
  const most = Math.max(Math.floor(number(limitField) ?? 10), 0);
  return frames.map((frame) => atPlaces(frame, [...Array(Math.min(lengthOf(frame), most)).keys()]));
}

const tests: Record<string, (value: Value, than: Fields) => boolean> = {
  greater: (value, { value: than }) => Number(value) > Number(than),
  greaterOrEqual: (value, { value: than }) => Number(value) >= Number(than),
  lower: (value, { value: than }) => Number(value) < Number(than),
  lowerOrEqual: (value, { value: than }) => Number(value) <= Number(than),
  equal: (value, { value: than }) => String(value) === String(than),
  notEqual: (value, { value: than }) => String(value) !== String(than),
  between: (value, { from, to }) => Number(value) > Number(from) && Number(value) < Number(to),
  isNull: (value) => value === null,
  isNotNull: (value) => value !== null,
  // Here some part of the value is enough.
  regex: (value, { value: than }) => pattern(`/${String(than)}/`)?.test(String(value ?? "")) ?? false,
  substring: (value, { value: than }) => String(value ?? "").includes(String(than)),
};

export function filterByValue(frames: readonly Frame[], options: Fields): Frame[] {
  const filters = items(options.filters);
  return frames.map((frame) => {
    const known = filters.flatMap(({ fieldName, config }) => {
      const field = findField(frame, fieldName);
      const holds = tests[String(fields(config).id)];
      return field && holds
        ? [(at: number) => holds(field.values[at] ?? null, fields(fields(config).options))]
        : [];
    });
    if (known.length === 0) return frame;
    const all = options.match === "all";
    const fits = (at: number) => (all ? known.every((holds) => holds(at)) : known.some((holds) => holds(at)));
    const places = [...Array(lengthOf(frame)).keys()];
    return atPlaces(
      frame,
      places.filter((at) => fits(at) === (options.type !== "exclude")),
    );
  });
}

export function convertFieldType(frames: readonly Frame[], options: Fields): Frame[] {
  const conversions = items(options.conversions);
  const convert = (field: Field): Field => {
    const type = conversions.find(({ targetField }) => isNamed(field, targetField))?.destinationType;
    if (type === "string")
      return { ...field, type, values: field.values.map((value) => (value === null ? null : String(value))) };
    if (type !== "number" && type !== "time") return field;
    const read = (value: Value) => {
      const found =
        type === "time" && typeof value === "string" && Number.isNaN(Number(value))
          ? Date.parse(value)
          : Number(value);
      return value === null || Number.isNaN(found) ? null : found;
    };
    return { ...field, type, values: field.values.map(read) };
  };
  return frames.map((frame) => ({ ...frame, fields: frame.fields.map(convert) }));
}

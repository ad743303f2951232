/** Several frames become one. */
import { type Field, type Frame, lengthOf, TIME, titleOf, VALUE, type Value } from "../frames";
import { type Fields, text } from "../json";
import { columnsOf, findField, frameOf, numbered, type Row, refIdOf, rowsOf } from "./columns";

/**
 * A row is added to every earlier row that agrees with it in the columns that all frames have, and
 * contradicts it in no other.
 */
export function merge(frames: readonly Frame[]): Frame[] {
  if (frames.length < 2) return [...frames];
  const columns = columnsOf(frames);
  const shared = [...columns.keys()].filter((name) => frames.every((frame) => findField(frame, name)));
  if (shared.length === 0) return [...frames];
  const rows: Row[] = [];
  const byKey = new Map<string, Row[]>();
  for (const row of frames.flatMap(rowsOf)) {
    const key = JSON.stringify(shared.map((name) => row[name]));
    const candidates = byKey.get(key) ?? [];
    const cells = Object.entries(row);
    const matches = candidates.filter((known) =>
      cells.every(([name, value]) => (known[name] ?? value) === value),
    );
    for (const match of matches) Object.assign(match, row);
    if (matches.length > 0) continue;
    rows.push(row);
    candidates.push(row);
    byKey.set(key, candidates);
  }
  return [frameOf(refIdOf("merge", frames), columns, rows)];
}

/** One column of times, or of another field, and beside it what each frame has there. */
export function joinByField(frames: readonly Frame[], { byField, mode }: Fields): Frame[] {
  const keyOf = (frame: Frame) =>
    text(byField) ? findField(frame, byField) : frame.fields.find(({ type }) => type === "time");
  const able = frames.flatMap((frame) => {
    const key = keyOf(frame);
    return key ? [{ frame, key }] : [];
  });
  const [first] = able;
  if (first === undefined || frames.length < 2) return [...frames];
  const places = able.map(({ key }) => new Map(key.values.map((value, at) => [value, at])));
  const all = [...new Set(able.flatMap(({ key }) => key.values))];
  const keys = mode === "inner" ? all.filter((key) => places.every((known) => known.has(key))) : all;
  if (keys.every((key) => typeof key === "number")) keys.sort((a, b) => Number(a) - Number(b));
  const others = able.flatMap(({ frame, key }, at) =>
    frame.fields
      .filter((field) => field !== key)
      .map((field): Field => {
        const value = (wanted: Value) => field.values[places[at]?.get(wanted) ?? -1] ?? null;
        return { ...field, values: keys.map(value) };
      }),
  );
  return [
    { refId: refIdOf("joinByField", frames), fields: numbered([{ ...first.key, values: keys }, ...others]) },
  ];
}

/** Labels become columns beside the values. */
export function labelsToFields(frames: readonly Frame[], { valueLabel, keepLabels }: Fields): Frame[] {
  const kept = Array.isArray(keepLabels) ? keepLabels.map(String) : undefined;
  return frames.map((frame): Frame => {
    const labels = Object.assign({}, ...frame.fields.map((field) => field.labels ?? {})) as Record<
      string,
      string
    >;
    const named = text(valueLabel);
    const names = Object.keys(labels).filter(
      (name) => name !== named && (kept === undefined || kept.includes(name)),
    );
    const times = frame.fields.filter(({ type }) => type === "time");
    const values = frame.fields.filter(({ type }) => type !== "time");
    const own = names.map(
      (name): Field => ({
        name,
        type: "string",
        values: new Array(lengthOf(frame)).fill(labels[name] ?? null),
      }),
    );
    const plain = values.map((field): Field => {
      const name = (named && field.labels?.[named]) || field.name;
      return { name, type: field.type, values: field.values };
    });
    return { ...frame, fields: [...times, ...own, ...plain] };
  });
}

export const isSeries = ({ fields }: Frame) =>
  fields.length === 2 && fields.some(({ type }) => type === "time");

/** One row a point: when, of what, how much. Tables stay as they are. */
export function seriesToRows(frames: readonly Frame[]): Frame[] {
  if (!frames.every(isSeries)) return [...frames];
  const rows = frames.flatMap((frame) => {
    const times = frame.fields.find(({ type }) => type === "time")?.values ?? [];
    return frame.fields
      .filter(({ type }) => type !== "time")
      .flatMap((field) =>
        field.values.map((value, at) => ({
          [TIME]: times[at] ?? null,
          Metric: titleOf(field),
          [VALUE]: value,
        })),
      );
  });
  rows.sort((a, b) => Number(b[TIME]) - Number(a[TIME]));
  const columns = new Map<string, Field>([
    [TIME, { name: TIME, type: "time", values: [] }],
    ["Metric", { name: "Metric", type: "string", values: [] }],
    [VALUE, { name: VALUE, type: "number", values: [] }],
  ]);
  return [frameOf(refIdOf("seriesToRows", frames), columns, rows)];
}

/** All columns side by side. */
export function concatenate(frames: readonly Frame[]): Frame[] {
  const length = Math.max(0, ...frames.map(lengthOf));
  const fill = (field: Field): Field => ({
    ...field,
    values: Array.from({ length }, (_, at) => field.values[at] ?? null),
  });
  return [
    {
      refId: refIdOf("concatenate", frames),
      fields: numbered(frames.flatMap(({ fields }) => fields.map(fill))),
    },
  ];
}

/** Looks up columns by display name and builds tables from rows. */
import { type Field, type Frame, lengthOf, titleOf, type Value } from "../frames";

export type Row = Record<string, Value>;

export const isNamed = (field: Field, name: unknown) => titleOf(field) === name || field.name === name;

export const findField = ({ fields }: Frame, name: unknown) =>
  fields.find((field) => titleOf(field) === name) ?? fields.find((field) => field.name === name);

/** Names that two columns share are told apart by the rest of what they are called. */
export function rowsOf(frame: Frame): Row[] {
  const names = frame.fields.map(titleOf);
  return Array.from({ length: lengthOf(frame) }, (_, at) =>
    Object.fromEntries(frame.fields.map(({ values }, column) => [names[column] ?? "", values[at] ?? null])),
  );
}

/** Column metadata by name; the first occurrence wins. */
export function columnsOf(frames: readonly Frame[]): Map<string, Field> {
  const known = new Map<string, Field>();
  for (const field of frames.flatMap(({ fields }) => fields)) {
    if (!known.has(titleOf(field))) known.set(titleOf(field), field);
  }
  return known;
}

export function frameOf(refId: string, columns: ReadonlyMap<string, Field>, rows: readonly Row[]): Frame {
  return {
    refId,
    fields: [...columns].map(([name, field]) => ({
      name,
      type: field.type,
      labels: field.labels,
      values: rows.map((row) => row[name] ?? null),
    })),
  };
}

/** As Grafana names the result of a step, `merge-A-B`: later steps and overrides select it by that. */
export const refIdOf = (step: string, frames: readonly Frame[]) =>
  [step, ...frames.map(({ refId }) => refId)].join("-");

/** Columns of one name are numbered, `job 1` and `job 2`: later steps select them by that. */
export function numbered(columns: readonly Field[]): Field[] {
  const namesakes = new Map<string, Field[]>();
  for (const field of columns.filter(({ title }) => title === undefined))
    namesakes.set(field.name, [...(namesakes.get(field.name) ?? []), field]);
  return columns.map((field) => {
    const same = namesakes.get(field.name) ?? [];
    const place = same.indexOf(field);
    return same.length > 1 && place >= 0 ? { ...field, title: `${field.name} ${place + 1}` } : field;
  });
}

/** The frame's rows at these indexes. */
export function atPlaces(frame: Frame, places: readonly number[]): Frame {
  return {
    ...frame,
    fields: frame.fields.map((field) => ({ ...field, values: places.map((at) => field.values[at] ?? null) })),
  };
}

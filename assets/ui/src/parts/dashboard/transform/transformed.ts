/** Applies a panel's transformations to its query results. */
import { type Frame, lengthOf } from "../frames";
import { type Fields, fields, text } from "../json";
import {
  convertFieldType,
  filterByRefId,
  filterByValue,
  filterFieldsByName,
  limit,
  organize,
  renameByRegex,
  sortBy,
} from "./choose";
import { concatenate, joinByField, labelsToFields, merge, seriesToRows } from "./join";
import { groupingToMatrix } from "./matrix";
import { calculateField, groupBy, reduce } from "./reduce";

type Transform = (frames: readonly Frame[], options: Fields) => Frame[];

const known: Record<string, Transform> = {
  calculateField,
  concatenate,
  convertFieldType,
  filterByRefId,
  filterByValue,
  filterFieldsByName,
  groupBy,
  groupingToMatrix,
  joinByField,
  labelsToFields,
  limit,
  merge,
  organize,
  reduce,
  renameByRegex,
  seriesToColumns: joinByField,
  seriesToRows,
  sortBy,
  // An approximation, so `supported.json` does not list it.
  timeSeriesTable: (frames) => reduce(frames, { labelsToFields: true }),
};

export const isImplemented = (id: string) => Object.hasOwn(known, id);

/** Unknown steps are skipped; `ignoredOf` names them. */
export function transformed(frames: readonly Frame[], steps: readonly Fields[]): readonly Frame[] {
  // A query without a result has no label columns, so nothing could be merged or joined with it.
  let now: readonly Frame[] = frames.filter((frame) => lengthOf(frame) > 0);
  for (const step of steps) {
    const id = text(step.id) ?? "";
    const transform = isImplemented(id) ? known[id] : undefined;
    if (transform === undefined) continue;
    const only = text(fields(step.filter).options);
    const meant = only ? filterByRefId(now, { include: only }) : now;
    const rest = now.filter((frame) => !meant.includes(frame));
    now = [...transform(meant, fields(step.options)), ...rest];
  }
  return now;
}

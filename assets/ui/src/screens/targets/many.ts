/** A list's rows as parsed by the server: valid ones with their target, others with their error. */
import type { Declared } from "../../api/changes";
import type { Imported, ImportedObject } from "../../api/import";
import type { Labels, TargetSpec } from "../../api/types";

export interface Row {
  /** Its line and its index within the line; stable while it is corrected. */
  key: string;
  /** The line number, from 1; 0 if unknown. */
  line: number;
  /** The line as it was written, where there is a text. */
  raw: string;
  addresses: string[];
  job: string;
  project: string;
  labels: Labels;
  /** What is wrong with it. */
  fault: string | undefined;
}

const targets = (response: Imported) =>
  response.files.flatMap((file) => file.objects).filter((object) => object.kind === "target");

/** The rows of a list in its order. */
export function rowsOf(response: Imported, text: string): Row[] {
  const lines = text.split(/\r?\n/);
  const raw = (line: number) => lines[line - 1] ?? "";
  const good = targets(response).map((object): Row => {
    const { job, project, targets: addresses, labels } = object.spec as TargetSpec;
    const line = object.line ?? 0;
    return {
      key: "",
      line,
      raw: raw(line),
      addresses,
      job,
      project,
      labels: labels ?? {},
      fault: undefined,
    };
  });
  const bad = response.files
    .flatMap((file) => file.problems)
    .map((problem): Row => {
      const line = problem.line ?? 0;
      const none = { addresses: [], job: "", project: "", labels: {} };
      return { key: "", line, raw: raw(line), ...none, fault: problem.message };
    });
  const seen = new Map<number, number>();
  return [...good, ...bad]
    .sort((a, b) => a.line - b.line)
    .map((row) => {
      const nth = seen.get(row.line) ?? 0;
      seen.set(row.line, nth + 1);
      return { ...row, key: `${row.line}.${nth}` };
    });
}

/** The objects that the list declares, except unchanged ones. */
export function documentsOf(response: Imported): Declared[] {
  const objects = response.files.flatMap((file) => file.objects);
  return objects.filter((object) => object.action !== "unchanged").map(documentOf);
}

function documentOf({ kind, name, labels, spec }: ImportedObject): Declared {
  return { kind, name, ...(labels ? { labels } : {}), spec };
}

/** The list's notes, without duplicates. */
export function notesOf(response: Imported): string[] {
  return [...new Set(response.files.flatMap((file) => file.notes).map((note) => note.message))];
}

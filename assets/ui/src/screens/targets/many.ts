/** The rows of a list as the server has read them: good ones with their target, the others with what is wrong. */
import type { Declared } from "../../api/changes";
import type { Imported, ImportedObject } from "../../api/import";
import type { Labels, TargetSpec } from "../../api/types";

export interface Row {
  /** Its line and its place among those of the line: the same when it is corrected. */
  key: string;
  /** In the text, from 1; 0 = nobody knows. */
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

const targets = (answer: Imported) =>
  answer.files.flatMap((file) => file.objects).filter((object) => object.kind === "target");

/** The rows of a list in its order. */
export function rowsOf(answer: Imported, text: string): Row[] {
  const lines = text.split(/\r?\n/);
  const raw = (line: number) => lines[line - 1] ?? "";
  const good = targets(answer).map((object): Row => {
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
  const bad = answer.files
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

/** What the list declares, but for what is there already as it says. */
export function documentsOf(answer: Imported): Declared[] {
  const objects = answer.files.flatMap((file) => file.objects);
  return objects.filter((object) => object.action !== "unchanged").map(documentOf);
}

function documentOf({ kind, name, labels, spec }: ImportedObject): Declared {
  return { kind, name, ...(labels ? { labels } : {}), spec };
}

/** Further things that somebody should know of the list, each once. */
export function notesOf(answer: Imported): string[] {
  return [...new Set(answer.files.flatMap((file) => file.notes).map((note) => note.message))];
}

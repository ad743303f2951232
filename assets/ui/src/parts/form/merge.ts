/** Three-way merge of an object that two people changed at once. */

/** A field that somebody else changed and that differs from this form. */
export interface Difference {
  name: string;
  /** The value saved now. */
  there: unknown;
  /** The value this form would save. */
  here: unknown;
}

/** Four states of one object, field by field. */
export interface Versions<Fields extends object> {
  /** What was saved when the form was opened. */
  began: Fields;
  /** What is saved now. */
  there: Fields;
  /** The form's output for `began` before any input. */
  start: Fields;
  /** The form's output now. */
  here: Fields;
}

/** Whether both are equal. Key order is stable: always the server's or the form's. */
export const same = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

type Loose = Record<string, unknown>;

/** The other person's changes that differ from this form. */
export function differences<Fields extends object>(versions: Versions<Fields>): Difference[] {
  const { began, there, here } = versions as unknown as Versions<Loose>;
  return [...new Set([...Object.keys(there), ...Object.keys(began)])]
    .filter((name) => !same(began[name], there[name]) && !same(there[name], here[name]))
    .map((name) => ({ name, there: there[name], here: here[name] }));
}

/** This form's values, with the other person's value in each untouched field. */
export function merged<Fields extends object>(versions: Versions<Fields>): Fields {
  const { began, there, start, here } = versions as unknown as Versions<Loose>;
  const result: Loose = { ...here };
  for (const name of new Set([...Object.keys(there), ...Object.keys(began)])) {
    if (same(began[name], there[name]) || !same(start[name], here[name])) continue;
    if (there[name] === undefined) delete result[name];
    else result[name] = there[name];
  }
  return result as Fields;
}

/** Formats a value for comparison. */
export function shown(value: unknown): string {
  if (value === undefined || value === null || value === "") return "–";
  if (Array.isArray(value) && value.every((item) => typeof item !== "object")) return value.join("\n") || "–";
  return typeof value === "object" ? JSON.stringify(value, null, 1) : String(value);
}

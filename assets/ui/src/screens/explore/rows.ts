/** Explore's queries as typed; the URL holds them as last run. */

export interface Row {
  id: number;
  /** In the editor. */
  text: string;
  /** The expression whose result is shown; empty for none. */
  asked: string;
}

let last = 0;

export function rowOf(expr: string): Row {
  last += 1;
  return { id: last, text: expr, asked: expr };
}

/** The expressions for the URL. */
export function askedOf(rows: readonly Row[]): string[] {
  return rows.flatMap(({ asked }) => (asked === "" ? [] : [asked]));
}

/** Runs the typed text of all rows. */
export function ask(rows: readonly Row[]): Row[] {
  return rows.map((row) => ({ ...row, asked: row.text.trim() }));
}

/** After Back, Forward or a link: keeps typed text where the URL has not changed. */
export function follow(rows: readonly Row[], exprs: readonly string[]): readonly Row[] {
  if (rows.length > 0 && JSON.stringify(askedOf(rows)) === JSON.stringify(exprs)) return rows;
  const next = exprs.map((expr, at) => ({ ...(rows[at] ?? rowOf(expr)), text: expr, asked: expr }));
  return next.length > 0 ? next : [rowOf("")];
}

/** Adds a query, reusing an empty row if there is one. */
export function added(rows: readonly Row[], expr: string): Row[] {
  const free = rows.findIndex(({ text }) => text.trim() === "");
  if (free < 0) return [...rows, { ...rowOf(expr), asked: "" }];
  return rows.map((row, at) => (at === free ? { ...row, text: expr } : row));
}

/** Reads untrusted JSON: a value of the wrong type counts as missing. */

export type Fields = Readonly<Record<string, unknown>>;

export function fields(value: unknown): Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Fields) : {};
}

export function list(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** The objects of a list. */
export const items = (value: unknown): Fields[] => list(value).map(fields);

/** A non-empty string. */
export function text(value: unknown): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}

/** A number, or a numeric string. */
export function number(value: unknown): number | undefined {
  const read = typeof value === "string" && value.trim() !== "" ? Number(value) : value;
  return typeof read === "number" && Number.isFinite(read) ? read : undefined;
}

/** The value at a nested path. */
export function within(value: unknown, ...path: string[]): unknown {
  return path.reduce<unknown>((inner, name) => fields(inner)[name], value);
}

/** Parses `/pattern/flags`. Without slashes the whole text must match, as in Grafana. `undefined` if invalid. */
export function pattern(written: string): RegExp | undefined {
  const [, inner, flags = ""] = /^\/([\s\S]*)\/([a-z]*)$/.exec(written) ?? [];
  try {
    return new RegExp(inner ?? `^${written}$`, flags.replace(/[^imsu]/g, ""));
  } catch {
    return undefined;
  }
}

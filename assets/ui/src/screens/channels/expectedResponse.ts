/** The expected response as one line: `errcode=0`. */

export interface ExpectedResponse {
  field: string;
  equals: string | number | boolean;
}

export const lineOf = ({ field, equals }: ExpectedResponse) => `${field}=${equals}`;

/** `undefined` if the line is invalid. */
export function expectedResponseOf(line: string): ExpectedResponse | undefined {
  const [, field, value] = /^\s*([^=\s]+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
  if (field === undefined || value === undefined || value === "") return undefined;
  if (value === "true" || value === "false") return { field, equals: value === "true" };
  return { field, equals: /^(0|-?[1-9]\d{0,14})$/.test(value) ? Number(value) : value };
}

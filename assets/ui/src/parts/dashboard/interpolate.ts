/**
 * Interpolates variables in texts and expressions: `$name`, `${name}`, `${name:format}`, `[[name]]`. Unknown names are
 * kept, since `label_replace(…, "$1", …)` uses dollars, too.
 */
import { escapePattern } from "../matchers";
import { isoTime } from "./frames";

export interface Chosen {
  /** The values used in queries. */
  values: readonly string[];
  /** The display texts. */
  texts: readonly string[];
  /** Multi-value: dashboards match such a variable with `=~`, so its values must be escaped. */
  many: boolean;
  /** The custom pattern for "All", if that is selected. */
  pattern?: string | undefined;
  /** With "All" selected: the individual values, once known. */
  each?: readonly { value: string; text: string }[] | undefined;
}
export type Chosens = Readonly<Record<string, Chosen>>;

export const single = (value: string, text = value): Chosen => ({
  values: [value],
  texts: [text],
  many: false,
});

const variable = /\$(\w+)|\$\{(\w+)(?:\.(\w+))?(?::([^{}]*))?\}|\[\[(\w+)(?::(\w+))?\]\]/g;

type Fill = (chosen: Chosen, format: string | undefined, at: number) => string;

function filled(text: string, chosens: Chosens, fill: Fill): string {
  return text.replace(variable, (whole, ...found) => {
    const [plain, braced, part, format, old, oldFormat] = found as (string | undefined)[];
    const name = plain ?? braced ?? old ?? "";
    const chosen = Object.hasOwn(chosens, name) ? chosens[name] : undefined;
    if (chosen === undefined) return whole;
    return fill(chosen, format ?? oldFormat ?? part, found[6] as unknown as number);
  });
}

/** Names of the variables that a text mentions. */
export function mentioned(text: string): string[] {
  return [...text.matchAll(variable)].map(([, plain, braced, , , old]) => plain ?? braced ?? old ?? "");
}

/** For display: titles, legends, descriptions. */
export function inText(text: string, chosens: Chosens): string {
  return filled(text, chosens, (chosen, format) =>
    format === undefined || format === "text" ? chosen.texts.join(" + ") : inFormat(chosen, format),
  );
}

/** For every text within the options of transformations. */
export function inOptions<Options>(options: Options, chosens: Chosens): Options {
  return JSON.parse(JSON.stringify(options), (_, value) =>
    typeof value === "string"
      ? filled(value, chosens, (chosen, format = "glob") => inFormat(chosen, format))
      : value,
  );
}

/** For PromQL: escapes as the position requires. */
export function inExpr(expr: string, chosens: Chosens): string {
  return filled(expr, chosens, (chosen, format, at) =>
    format === undefined || format === "value"
      ? queryText(chosen, placeOf(expr, at))
      : inFormat(chosen, format),
  );
}

/** For regular expressions: values match literally. */
export function inPattern(pattern: string, chosens: Chosens): string {
  return filled(pattern, chosens, (chosen, format = "regex") => inFormat(chosen, format));
}

/** For the custom "All" value, which may be `$cluster-.*`. */
export function inWildcard(pattern: string, chosens: Chosens): string {
  const place: Place = { quote: '"', isPattern: false };
  return filled(pattern, chosens, (chosen, format) =>
    format === undefined ? queryText(chosen, place) : inFormat(chosen, format),
  );
}

interface Place {
  /** The enclosing string's quote; empty outside strings. */
  quote: string;
  /** The string is a pattern: it is compared with `=~` or `!~`. */
  isPattern: boolean;
}

/** The syntactic context at an offset of an expression. */
function placeOf(expr: string, at: number): Place {
  let quote = "";
  let start = 0;
  for (let place = 0; place < at; place += 1) {
    const sign = expr[place] ?? "";
    if (quote !== "" && quote !== "`" && sign === "\\") place += 1;
    else if (quote === sign) quote = "";
    else if (quote === "" && /["'`]/.test(sign)) [quote, start] = [sign, place];
  }
  return { quote, isPattern: quote !== "" && /[=!]~\s*$/.test(expr.slice(0, start)) };
}

function queryText({ values, many, pattern }: Chosen, { quote, isPattern }: Place): string {
  if (pattern !== undefined) return pattern;
  // `by ($labels)`: a list.
  if (quote === "") return values.join(", ");
  const inner = many && isPattern ? values.map(escapePattern) : values;
  const joined = inner.length === 1 ? (inner[0] ?? "") : `(${inner.join("|")})`;
  return quote === "`" ? joined : quoted(joined, quote);
}

function quoted(text: string, quote: string): string {
  return text.replace(/\\/g, "\\\\").replaceAll(quote, `\\${quote}`).replace(/\n/g, "\\n");
}

type Format = (values: readonly string[], name: Chosen) => string;

const pairs = (values: readonly string[], quote: string) =>
  values.map((value) => quote + value.replaceAll(quote, `\\${quote}`) + quote).join(",");

const formats: Record<string, Format> = {
  raw: (values) => values.join(","),
  csv: (values) => values.join(","),
  pipe: (values) => values.join("|"),
  regex: (values) => {
    const escaped = values.map(escapePattern);
    return escaped.length === 1 ? (escaped[0] ?? "") : `(${escaped.join("|")})`;
  },
  glob: (values) => (values.length === 1 ? (values[0] ?? "") : `{${values.join(",")}}`),
  json: (values) => JSON.stringify(values.length === 1 ? values[0] : values),
  singlequote: (values) => pairs(values, "'"),
  doublequote: (values) => pairs(values, '"'),
  sqlstring: (values) => values.map((value) => `'${value.replaceAll("'", "''")}'`).join(","),
  percentencode: (values) => encodeURIComponent(formats.glob?.(values, single("")) ?? ""),
  queryparam: (values) => values.map(encodeURIComponent).join("&"),
  lucene: (values) =>
    values.length === 1 ? (values[0] ?? "") : `(${pairs(values, '"').replaceAll(",", " OR ")})`,
  distributed: (values) => values.join(","),
  text: (_, { texts }) => texts.join(" + "),
  date: (values) => isoTime(Number(values[0])),
};

/** `date:iso` and the like have a second part. */
function inFormat(chosen: Chosen, format: string): string {
  const [name = "", part] = format.split(":");
  if (name === "date" && part === "seconds") return String(Math.floor(Number(chosen.values[0]) / 1000));
  const values = chosen.pattern === undefined ? chosen.values : [chosen.pattern];
  // It is already a pattern.
  if (name === "regex" && chosen.pattern !== undefined) return chosen.pattern;
  const write = Object.hasOwn(formats, name) ? formats[name] : undefined;
  return (write ?? formats.glob)?.(values, chosen) ?? "";
}

/** Transformations that reduce values. */
import { calculated } from "../calc";
import { type Field, type Frame, titleOf } from "../frames";
import { type Fields, fields, list, text } from "../json";
import { frameOf, isNamed, type Row, refIdOf } from "./columns";
import { isSeries, joinByField } from "./join";

/** Grafana's column names, which later steps refer to. */
const titles: Record<string, string> = {
  lastNotNull: "Last *",
  last: "Last",
  firstNotNull: "First *",
  first: "First",
  min: "Min",
  max: "Max",
  mean: "Mean",
  sum: "Total",
  count: "Count",
  range: "Range",
  delta: "Delta",
  diff: "Difference",
  diffperc: "Difference percent",
  stdDev: "StdDev",
  variance: "Variance",
  median: "Median",
  distinctCount: "Distinct Count",
  changeCount: "Change Count",
};
const titleOfCalc = (calc: string) => titles[calc] ?? calc;

/** One row per series, or one row for a whole table. */
export function reduce(frames: readonly Frame[], options: Fields): Frame[] {
  const calcs = list(options.reducers).map(String);
  const wanted = calcs.length > 0 ? calcs : ["lastNotNull"];
  if (options.mode === "reduceFields") {
    return frames.map((frame) => ({
      ...frame,
      fields: frame.fields
        .filter(({ type }) => type === "number")
        .flatMap((field) =>
          wanted.map((calc) => ({
            ...field,
            title: wanted.length > 1 ? `${titleOf(field)} ${titleOfCalc(calc)}` : titleOf(field),
            values: [calculated(field.values, calc)],
          })),
        ),
    }));
  }
  const series = frames.flatMap((frame) => frame.fields.filter(({ type }) => type !== "time"));
  const labels =
    options.labelsToFields === true
      ? [...new Set(series.flatMap((field) => Object.keys(field.labels ?? {})))]
      : [];
  const rows = series.map(
    (field): Row => ({
      Field: labels.length > 0 ? field.name : titleOf(field),
      ...field.labels,
      ...Object.fromEntries(wanted.map((calc) => [titleOfCalc(calc), calculated(field.values, calc)])),
    }),
  );
  const columns = new Map<string, Field>([
    ...["Field", ...labels].map((name) => [name, { name, type: "string", values: [] }] as [string, Field]),
    ...wanted.map((calc) => {
      const name = titleOfCalc(calc);
      return [name, { name, type: "number", values: [] }] as [string, Field];
    }),
  ]);
  return [frameOf(refIdOf("reduce", frames), columns, rows)];
}

/** Rows that agree in some columns become one, with calculations over the others. */
export function groupBy(frames: readonly Frame[], options: Fields): Frame[] {
  const specs = Object.entries(fields(options.fields)).map(([name, spec]) => ({ name, wish: fields(spec) }));
  return frames.map((frame) => {
    const wishOf = (field: Field) => specs.find(({ name }) => isNamed(field, name))?.wish ?? {};
    const keys = frame.fields.filter((field) => wishOf(field).operation === "groupby");
    if (keys.length === 0) return frame;
    const groups = new Map<string, number[]>();
    for (const at of (keys[0]?.values ?? []).keys()) {
      const key = JSON.stringify(keys.map(({ values }) => values[at]));
      groups.set(key, [...(groups.get(key) ?? []), at]);
    }
    const places = [...groups.values()];
    const calculatedFields = frame.fields.flatMap((field) => {
      const { operation, aggregations } = wishOf(field);
      if (operation !== "aggregate") return [];
      return list(aggregations).map(
        (calc): Field => ({
          name: `${titleOf(field)} (${text(calc) ?? ""})`,
          type: /^(first|last)/.test(String(calc)) ? field.type : "number",
          values: places.map((group) =>
            calculated(
              group.map((at) => field.values[at] ?? null),
              String(calc),
            ),
          ),
        }),
      );
    });
    const first = keys.map((field) => ({
      ...field,
      values: places.map(([at = 0]) => field.values[at] ?? null),
    }));
    return { ...frame, fields: [...first, ...calculatedFields] };
  });
}

const operators: Record<string, (a: number, b: number) => number> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
};

/** One more column, calculated from others of its row. */
export function calculateField(frames: readonly Frame[], options: Fields): Frame[] {
  // The operands may be series of different queries.
  const joined = options.timeSeries !== false && frames.every(isSeries) ? joinByField(frames, {}) : frames;
  return joined.map((frame) => {
    const made =
      options.mode === "binary" ? ofTwo(frame, fields(options.binary)) : ofRow(frame, fields(options.reduce));
    if (made === undefined) return frame;
    const field: Field = { ...made, name: text(options.alias) ?? made.name };
    const kept =
      options.replaceFields === true ? frame.fields.filter(({ type }) => type === "time") : frame.fields;
    return { ...frame, fields: [...kept, field] };
  });
}

function ofTwo(frame: Frame, { left, operator, right }: Fields): Field | undefined {
  const calculate = operators[String(operator ?? "+")];
  const nameOf = (side: unknown) =>
    text(side) ?? text(fields(fields(side).matcher).options) ?? text(fields(side).fixed);
  const [a = "", b = ""] = [nameOf(left), nameOf(right)];
  const sideOf = (name: string) => {
    const field = frame.fields.find((each) => isNamed(each, name));
    return (at: number) => (field ? field.values[at] : Number(name));
  };
  if (calculate === undefined) return undefined;
  const [one, other] = [sideOf(a), sideOf(b)];
  const values = (frame.fields[0]?.values ?? []).map((_, at) => {
    const [x, y] = [one(at), other(at)];
    const value = typeof x === "number" && typeof y === "number" ? calculate(x, y) : Number.NaN;
    return Number.isNaN(value) ? null : value;
  });
  return { name: `${a} ${String(operator ?? "+")} ${b}`, type: "number", values };
}

function ofRow(frame: Frame, { include, reducer }: Fields): Field {
  const wanted = list(include);
  const calc = text(reducer) ?? "sum";
  const used = frame.fields.filter(
    (field) =>
      field.type === "number" && (wanted.length === 0 || wanted.some((name) => isNamed(field, name))),
  );
  const values = (frame.fields[0]?.values ?? []).map((_, at) =>
    calculated(
      used.map((field) => field.values[at] ?? null),
      calc,
    ),
  );
  return { name: titleOfCalc(calc), type: "number", values };
}

/** The fields of a panel that people edit, out of its model and back into it. What is not among them stays. */
import { type Fields, fields, items, number, text, within } from "./json";
import { upgraded } from "./legacyPanels";

export interface FormQuery {
  /** Keeps what else the query says. */
  raw: Fields;
  expr: string;
  legend: string;
}

export interface FormStep {
  /** Empty for the first, which holds from the lowest value on. */
  from: string;
  colour: string;
}

export interface Form {
  type: string;
  title: string;
  description: string;
  queries: FormQuery[];
  unit: string;
  decimals: string;
  min: string;
  max: string;
  steps: FormStep[];
  /** Of a text. */
  content: string;
  repeat: string;
}

/** Types that somebody can choose; others stay as they were imported. */
export const offeredTypes = [
  "timeseries",
  "stat",
  "gauge",
  "bargauge",
  "table",
  "state-timeline",
  "heatmap",
  "piechart",
  "text",
] as const;
export type OfferedType = (typeof offeredTypes)[number];
export const offeredColours = ["green", "yellow", "orange", "red", "blue", "purple", "gray"] as const;

const said = (value: unknown) => (number(value) === undefined ? "" : String(value));

export function formOf(raw: Fields): Form {
  const panel = upgraded(raw);
  const defaults = fields(within(panel, "fieldConfig", "defaults"));
  return {
    type: text(panel.type) ?? "timeseries",
    title: text(panel.title) ?? "",
    description: text(panel.description) ?? "",
    queries: items(panel.targets).map((target) => ({
      raw: target,
      expr: text(target.expr) ?? "",
      legend: text(target.legendFormat) ?? "",
    })),
    unit: text(defaults.unit) ?? "",
    decimals: said(defaults.decimals),
    min: said(defaults.min),
    max: said(defaults.max),
    steps: items(within(defaults, "thresholds", "steps")).map(({ value, color }, at) => ({
      from: at === 0 ? "" : said(value),
      colour: text(color) ?? "green",
    })),
    content: text(within(panel, "options", "content")) ?? "",
    repeat: text(panel.repeat) ?? "",
  };
}

/** Types of one value each: an instant is all they need. */
const ofNow = ["stat", "gauge", "bargauge", "piechart", "table"];
const letter = (at: number) => String.fromCharCode(65 + (at % 26));

export function panelOfForm(raw: Fields, form: Form): Fields {
  const panel = upgraded(raw);
  const { type, title, description, repeat } = form;
  const kept = { ...panel, type, title, description: description || undefined, repeat: repeat || undefined };
  if (type === "row") return kept;
  if (type === "text") {
    return {
      ...kept,
      targets: undefined,
      options: { mode: "markdown", ...fields(panel.options), content: form.content },
    };
  }
  const config = fields(panel.fieldConfig);
  const before = fields(config.defaults);
  const steps = form.steps.flatMap(({ from, colour }, at) => {
    const value = at === 0 ? null : number(from);
    return value === undefined ? [] : [{ value, color: colour }];
  });
  const isChanged = type !== panel.type;
  return {
    ...kept,
    fieldConfig: {
      ...config,
      defaults: {
        ...before,
        unit: form.unit || undefined,
        decimals: number(form.decimals),
        min: number(form.min),
        max: number(form.max),
        thresholds: steps.length > 0 ? { mode: "absolute", ...fields(before.thresholds), steps } : undefined,
        // Somebody who sets limits wants to see them.
        color:
          steps.length > 0 && before.color === undefined && ofNow.includes(type)
            ? { mode: "thresholds" }
            : before.color,
        custom: isChanged ? undefined : before.custom,
      },
      overrides: config.overrides ?? [],
    },
    // What another type of panel was told means nothing to this one.
    options: isChanged ? {} : panel.options,
    targets: form.queries.map(({ raw: target, expr, legend }, at) => ({
      refId: letter(at),
      ...target,
      expr,
      legendFormat: legend || undefined,
      ...(isChanged
        ? { instant: ofNow.includes(type), range: undefined, format: type === "table" ? "table" : undefined }
        : {}),
    })),
  };
}

/** Maps a panel's editable fields from and to its model. Other fields are preserved. */
import { type Fields, fields, items, number, text, within } from "./json";
import { upgraded } from "./legacyPanels";

export interface FormQuery {
  /** Preserves the query's other fields. */
  raw: Fields;
  expr: string;
  legend: string;
}

export interface FormStep {
  /** Empty for the first step, which has no lower bound. */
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
  /** A text panel's content. */
  content: string;
  repeat: string;
}

/** The selectable types; others stay as they were imported. */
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

const numberText = (value: unknown) => (number(value) === undefined ? "" : String(value));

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
    decimals: numberText(defaults.decimals),
    min: numberText(defaults.min),
    max: numberText(defaults.max),
    steps: items(within(defaults, "thresholds", "steps")).map(({ value, color }, at) => ({
      from: at === 0 ? "" : numberText(value),
      colour: text(color) ?? "green",
    })),
    content: text(within(panel, "options", "content")) ?? "",
    repeat: text(panel.repeat) ?? "",
  };
}

/** Single-value types, which need only an instant query. */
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
        // A user who sets thresholds wants to see them.
        color:
          steps.length > 0 && before.color === undefined && ofNow.includes(type)
            ? { mode: "thresholds" }
            : before.color,
        custom: isChanged ? undefined : before.custom,
      },
      overrides: config.overrides ?? [],
    },
    // Options of the previous panel type do not apply to the new one.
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

/** A host's ownership labels: its own and those inherited from its project. */
import type { Objects } from "../../api/objects";
import type { Labels } from "../../api/types";

/** In the form's order; `project` determines the others. */
export const dimensions = ["project", "department", "owner", "system", "module", "environment"] as const;
export type Dimension = (typeof dimensions)[number];
export type DimensionValues = Record<Dimension, string>;

type Project = Objects["project"];

export const dimensionValues = (labels: Labels): DimensionValues =>
  Object.fromEntries(dimensions.map((name) => [name, labels[name] ?? ""])) as DimensionValues;

/** The values that the host's project provides. */
export function givenBy(projects: readonly Project[], values: DimensionValues): Partial<DimensionValues> {
  const spec = projects.find(({ name }) => name === values.project)?.spec;
  const given = dimensions.flatMap((name) => {
    const value = name === "project" ? undefined : spec?.[name];
    return value ? [[name, value]] : [];
  });
  return Object.fromEntries(given) as Partial<DimensionValues>;
}

/** A host's labels with these dimensions, omitting those that its project provides. */
export function labelled(labels: Labels, values: DimensionValues, given: Partial<DimensionValues>): Labels {
  const others = Object.entries(labels).filter(([name]) => !dimensions.some((each) => each === name));
  const own = dimensions.filter((name) => values[name].trim() !== "" && given[name] === undefined);
  return Object.fromEntries([...others, ...own.map((name) => [name, values[name].trim()])]);
}

/** Values that some project has: others are refused. */
export function valuesOf(projects: readonly Project[], name: "system" | "module" | "environment"): string[] {
  const values = projects.flatMap(({ spec }) => spec[name] ?? []);
  return [...new Set(values)].sort();
}

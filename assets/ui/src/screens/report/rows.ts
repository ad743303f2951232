/** The rows of a report, for the page and for its CSV. */

import type { ProjectHealth, Schemas } from "../../api/types";
import { nameOf } from "../projects/words";

export const GROUPINGS = ["department", "owner"] as const;
export type Grouping = (typeof GROUPINGS)[number];

export interface Totals {
  monitors: number;
  availability: number | undefined;
  downSeconds: number;
  maintenanceSeconds: number;
}

export interface Group extends Totals {
  /** Empty for projects without a department or owner. */
  title: string;
  projects: (Totals & { name: string; title: string })[];
}

type Item = Schemas["ProjectAvailability"];

function totals(items: readonly Item[]): Totals {
  const sum = (of: (item: Item) => number) => items.reduce((all, item) => all + of(item), 0);
  const [observed, downSeconds] = [sum((it) => it.observed_seconds), sum((it) => it.down_seconds)];
  return {
    monitors: sum((it) => it.monitors),
    availability: observed === 0 ? undefined : 1 - downSeconds / observed,
    downSeconds,
    maintenanceSeconds: sum((it) => it.maintenance_seconds),
  };
}

/** A share for a spreadsheet. */
export const rounded = (share: number | null | undefined) => (share == null ? "" : Number(share.toFixed(6)));
export const minutes = (seconds: number) => Number((seconds / 60).toFixed(1));

/** By title; the group without one comes last. */
export function groupsOf(items: readonly Item[], projects: readonly ProjectHealth[], by: Grouping): Group[] {
  const known = new Map(projects.map((project) => [project.project, project]));
  const groups = new Map<string, { title: string; items: Item[] }>();
  for (const item of items) {
    const named = known.get(item.project)?.[by];
    const group = groups.get(named?.name ?? "") ?? { title: nameOf(named), items: [] };
    group.items.push(item);
    groups.set(named?.name ?? "", group);
  }
  const project = (item: Item) => ({
    name: item.project,
    title: known.get(item.project)?.title || item.project,
    ...totals([item]),
  });
  return [...groups.values()]
    .map(({ title, items }) => ({ title, ...totals(items), projects: items.map(project) }))
    .sort((a, b) => Number(a.title === "") - Number(b.title === "") || a.title.localeCompare(b.title));
}

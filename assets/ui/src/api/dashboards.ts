/** Dashboards: those that are declared, and those that come with the product. */
import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { get } from "./http";
import type { Scope } from "./queries";
import type { Schemas } from "./types";

/** Grafana's classic JSON model, with `project`. */
export type Model = Readonly<Record<string, unknown>>;

export type Dashboard = Omit<Schemas["TargetResource"], "spec"> & { spec: Model };

/** A dashboard in the list, without its panels. */
export interface DashboardLine {
  name: string;
  title: string;
  description: string;
  tags: string[];
  /** Empty for a shared dashboard. */
  project: string;
  panels: number;
  built_in: boolean;
  updated?: string | null;
  by: string;
}

export interface DashboardList {
  items: DashboardLine[];
  total: number;
}

export interface BuiltInDashboard {
  name: string;
  title: string;
  spec: Model;
}

/** The import's result for one panel. */
export interface ImportedPanel {
  id?: number | null;
  title: string;
  type: string;
  drawn: boolean;
  reason?: string;
}

/** The API's largest page. */
const LIMIT = 1000;

export const dashboards = (scope: Scope, q: string | undefined, language: string) =>
  queryOptions({
    queryKey: ["dashboards", "list", scope, q, language],
    queryFn: ({ signal }) =>
      get<DashboardList>("/api/v1/dashboard-list", { ...scope, q, language, limit: LIMIT }, signal),
    staleTime: 30_000,
    placeholderData: keepPreviousData,
  });

export const dashboard = (name: string) =>
  queryOptions({
    queryKey: ["dashboards", "one", name],
    queryFn: ({ signal }) => get<Dashboard>(`/api/v1/dashboards/${encodeURIComponent(name)}`, {}, signal),
    staleTime: 10_000,
  });

export const builtInDashboard = (name: string, language: string) =>
  queryOptions({
    queryKey: ["built-in-dashboards", name, language],
    queryFn: ({ signal }) =>
      get<BuiltInDashboard>(`/api/v1/dashboards/built-in/${encodeURIComponent(name)}`, { language }, signal),
    // It changes only with a release.
    staleTime: Number.POSITIVE_INFINITY,
  });

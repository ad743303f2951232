/** Dashboards: those that are declared, and those that come with the product. */

import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { get } from "./http";
import type { Scope } from "./queries";
import type { Of, Schemas } from "./types";

/** Grafana's classic JSON model, with `project`. */
export type Model = Readonly<Record<string, unknown>>;

export type Dashboard = Schemas["DashboardResource"];

/** A dashboard in the list, without its panels. */
export type DashboardLine = DashboardList["items"][number];

export type DashboardList = Schemas["DashboardList"];

export type BuiltInDashboard = Of<"BuiltInDashboard", { spec: Model }>;

/** The import's result for one panel. */
export type ImportedPanel = Schemas["ImportedPanel"];

/** The API's largest page. */
const LIMIT = 1000;

export const dashboards = (scope: Scope, q: string | undefined, language: string) =>
  queryOptions({
    queryKey: ["dashboards", "list", scope, q, language],
    queryFn: ({ signal }) =>
      get("/api/v1/dashboard-list", { params: { ...scope, q, language, limit: LIMIT }, signal }),
    staleTime: 30_000,
    placeholderData: keepPreviousData,
  });

export const dashboard = (name: string) =>
  queryOptions({
    queryKey: ["dashboards", "one", name],
    queryFn: ({ signal }) => get("/api/v1/dashboards/{name}", { path: { name }, signal }),
    staleTime: 10_000,
  });

export const builtInDashboard = (name: string, language: string) =>
  queryOptions({
    queryKey: ["built-in-dashboards", name, language],
    queryFn: ({ signal }): Promise<BuiltInDashboard> =>
      get("/api/v1/dashboards/built-in/{name}", { path: { name }, params: { language }, signal }),
    // It changes only with a release.
    staleTime: Number.POSITIVE_INFINITY,
  });

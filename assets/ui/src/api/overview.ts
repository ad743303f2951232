/** How projects and departments are doing. */
import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { get } from "./http";
import type { Scope } from "./queries";
import type { Overview, Schemas } from "./types";

export interface OverviewFilter {
  q?: string | undefined;
  state?: string | undefined;
  sort?: string | undefined;
  limit?: number;
  offset?: number;
}

export const overview = (scope: Scope, filter: OverviewFilter) =>
  queryOptions({
    queryKey: ["overview", scope, filter],
    queryFn: ({ signal }): Promise<Overview> =>
      get("/api/v1/overview", { params: { ...scope, ...filter }, signal }),
    refetchInterval: 10_000,
    placeholderData: keepPreviousData,
  });

/** The most projects that are loaded at once. */
export const ALL_PROJECTS = 1000;

export type Outage = Schemas["Page_CurrentOutage"]["items"][number];

/** The monitors that are down now. */
export const outages = (scope: Scope) =>
  queryOptions({
    queryKey: ["monitors", "outages", scope],
    queryFn: ({ signal }) => get("/api/v1/outages", { params: { ...scope, limit: ALL_PROJECTS }, signal }),
    refetchInterval: 10_000,
    placeholderData: keepPreviousData,
  });

/** Availability and the load of machines between two instants. */
export const periodReport = (scope: Scope, period: { from: string; to: string }) =>
  queryOptions({
    queryKey: ["availability", "report", scope, period],
    queryFn: ({ signal }) =>
      get("/api/v1/availability", {
        params: { ...scope, ...period, machines: true, monitors: true },
        signal,
      }),
    staleTime: 10_000,
  });

/** The last day of a project in half hours, without those that have no data. */
export const dayAvailability = (project: string) =>
  queryOptions({
    queryKey: ["availability", "day", project],
    queryFn: async ({ signal }) => {
      const params = { project, day: "true", from: new Date(Date.now() - 86_400_000).toISOString() };
      const { items } = await get("/api/v1/availability", { params, signal });
      const points = (items[0]?.day ?? []).map(({ at, availability }) => ({
        at: Date.parse(at) / 1000,
        value: availability,
      }));
      return { points, availability: items[0]?.availability };
    },
    staleTime: 60_000,
    refetchInterval: 60_000,
    retry: false,
  });

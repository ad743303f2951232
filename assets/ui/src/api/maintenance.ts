/** Maintenance and dependencies of monitors. */
import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { type Done, write } from "./changes";
import { call, get } from "./http";
import type { Schemas } from "./types";

/** What the dialogs need of a selected monitor. */
export interface SelectedMonitor {
  id: string;
  title: string;
  project: string;
}

export type MaintenanceSpec = Schemas["MaintenanceResource"]["spec"];
export type ObservedMaintenance = Omit<Schemas["MaintenanceState"], "state"> & {
  state: "active" | "scheduled" | "finished";
};
export type ObservedDependency = Schemas["DependencyState"];

/** Those that are open or to come; with a monitor's id, those that cover it. */
export const maintenances = (monitor: string | undefined) =>
  queryOptions({
    queryKey: ["maintenances", "observed", monitor],
    queryFn: ({ signal }) =>
      get<{ items: ObservedMaintenance[] }>("/api/v1/observed/maintenances", { monitor }, signal),
    // Windows open and end without an event.
    refetchInterval: 15_000,
  });

export const maintenancePreview = (spec: MaintenanceSpec) =>
  queryOptions({
    queryKey: ["maintenance-preview", spec],
    queryFn: ({ signal }) =>
      call<Schemas["MaintenancePreview"]>("POST", "/api/v1/maintenances/preview", { body: { spec }, signal }),
    placeholderData: keepPreviousData,
  });

export const endMaintenance = (name: string): Promise<Done> =>
  write("POST", `/api/v1/maintenances/${encodeURIComponent(name)}/end`, {});

export const dependencies = (monitor: string | undefined) =>
  queryOptions({
    queryKey: ["dependencies", "observed", monitor],
    queryFn: ({ signal }) =>
      get<{ items: ObservedDependency[] }>("/api/v1/observed/dependencies", { monitor }, signal),
  });

export type MonitorChoice = SelectedMonitor & { pack?: string | null };

/** Monitors by a part of their name. */
export const monitorChoices = (q: string, project?: string) =>
  queryOptions({
    queryKey: ["monitors", "choices", q, project],
    queryFn: ({ signal }) =>
      get<{ items: MonitorChoice[] }>("/api/v1/monitors", { q, project, sort: "name", limit: 50 }, signal),
    placeholderData: keepPreviousData,
  });

/** Maintenance and dependencies of monitors. */

import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { type Done, write } from "./changes";
import { call, get } from "./http";
import type { Of, Schemas } from "./types";

/** What the dialogs need of a selected monitor. */
export interface SelectedMonitor {
  id: string;
  title: string;
  project: string;
}

export type MaintenanceSpec = Schemas["MaintenanceResource"]["spec"];
export type ObservedMaintenance = Of<
  "MaintenanceState",
  {
    state: "active" | "scheduled" | "finished";
  }
>;
export type ObservedDependency = Schemas["DependencyState"];

/** Those that are open or to come; with a monitor's id, those that cover it. */
export const maintenances = (monitor: string | undefined) =>
  queryOptions({
    queryKey: ["maintenances", "observed", monitor],
    queryFn: ({ signal }): Promise<Of<"MaintenanceStates", { items: ObservedMaintenance[] }>> =>
      get("/api/v1/observed/maintenances", { params: { monitor }, signal }),
    // Windows open and end without an event.
    refetchInterval: 15_000,
  });

export const maintenancePreview = (spec: MaintenanceSpec) =>
  queryOptions({
    queryKey: ["maintenance-preview", spec],
    queryFn: ({ signal }) => call("POST", "/api/v1/maintenances/preview", { body: { spec }, signal }),
    placeholderData: keepPreviousData,
  });

export const endMaintenance = (name: string): Promise<Done> =>
  write("POST", "/api/v1/maintenances/{name}/end", { path: { name } });

export const dependencies = (monitor: string | undefined) =>
  queryOptions({
    queryKey: ["dependencies", "observed", monitor],
    queryFn: ({ signal }) => get("/api/v1/observed/dependencies", { params: { monitor }, signal }),
  });

export type MonitorChoice = SelectedMonitor & Pick<Schemas["Monitor"], "pack">;

/** Monitors by a part of their name. */
export const monitorChoices = (q: string, project?: string) =>
  queryOptions({
    queryKey: ["monitors", "choices", q, project],
    queryFn: ({ signal }) =>
      get("/api/v1/monitors", { params: { q, project, sort: "name", limit: 50 }, signal }),
    placeholderData: keepPreviousData,
  });

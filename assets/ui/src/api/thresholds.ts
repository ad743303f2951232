/** The checks of a monitor: the alerting rules that watch it, with their thresholds. */
import { queryOptions } from "@tanstack/react-query";
import { get } from "./http";
import type { Schemas } from "./types";

export type MonitorCheck = Schemas["MonitorCheck"];
export type CheckThreshold = Schemas["CheckThreshold"];

export interface MonitorRef {
  id: string;
  title: string;
  /** Empty if it belongs to none. */
  project: string;
}

export const monitorChecks = (id: string) =>
  queryOptions({
    queryKey: ["thresholds", "checks", id],
    queryFn: ({ signal }) => get("/api/v1/monitors/{id}/checks", { path: { id }, signal }),
  });

/** Monitors: machines, websites and services with their state, as a view over hosts, targets and exporters. */

import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { ListFilter, Scope } from "./queries";
import type { AlertState, Of, Schemas, TargetSpec } from "./types";

/** The worst first. */
export const monitorStates = ["down", "degraded", "unknown", "maintenance", "paused", "up"] as const;
export type MonitorState = (typeof monitorStates)[number];

export const monitorTypes = [
  "machine",
  "website",
  "port",
  "database",
  "service",
  "device",
  "job",
  "application",
] as const;
export type MonitorType = (typeof monitorTypes)[number];

export type Monitor = Of<
  "Monitor",
  {
    type: MonitorType;
    state: MonitorState;
    source: Of<"MonitorSource", { kind: "host" | "target" | "exporter" | "job" }>;
    alerts: Of<"MonitorAlert", { state: AlertState }>[];
  }
>;
export type MonitorPage = Of<"Monitors", { items: Monitor[] }>;
export type CheckResult = Schemas["MonitorCheckResult"];

export interface MonitorFilter extends Pick<ListFilter, "q" | "state" | "sort" | "limit" | "offset"> {
  type?: string | undefined;
  /** Leaves out the monitors behind a parent that is down. */
  fold?: boolean | undefined;
  /** Only those behind the monitor with this id. */
  behind?: string | undefined;
  /** Only those of this object: `target/shop`. */
  source?: string;
}

/** Scrapes send no event. */
const REFRESH_MS = 10_000;

export const monitors = (scope: Scope, filter: MonitorFilter) =>
  queryOptions({
    queryKey: ["monitors", "list", scope, filter],
    queryFn: ({ signal }): Promise<MonitorPage> =>
      get("/api/v1/monitors", { params: { ...scope, ...filter }, signal }),
    refetchInterval: REFRESH_MS,
    placeholderData: keepPreviousData,
  });

export const monitor = (id: string) =>
  queryOptions({
    queryKey: ["monitors", "one", id],
    queryFn: ({ signal }): Promise<Monitor> => get("/api/v1/monitors/{id}", { path: { id }, signal }),
    refetchInterval: REFRESH_MS / 2,
  });

export type MonitorEventList = Schemas["MonitorEvents"];
export type MonitorEvent = Schemas["MonitorEvent"];

/** It reads a month of samples, so it is repeated seldom, and when the state changes. */
export const monitorEvents = (id: string, state: MonitorState) =>
  queryOptions({
    queryKey: ["monitor-events", id, state],
    queryFn: ({ signal }) => get("/api/v1/monitors/{id}/events", { path: { id }, signal }),
    refetchInterval: state === "up" ? 6 * REFRESH_MS : REFRESH_MS,
    placeholderData: keepPreviousData,
  });

export type Requests = Schemas["MonitorRequests"];
export type RequestGraphs = Schemas["RequestGraphs"];

export const monitorRequests = (id: string, replicas: boolean) =>
  queryOptions({
    queryKey: ["monitors", "requests", id, replicas],
    queryFn: ({ signal }) =>
      get("/api/v1/monitors/{id}/requests", { path: { id }, params: { replicas }, signal }),
    placeholderData: keepPreviousData,
    refetchInterval: REFRESH_MS,
  });

/** Words that find a target's monitors, which do not carry its name. With several addresses they find similar ones, too. */
export function searchOfTarget({ targets, job, project }: TargetSpec): string {
  return (targets.length === 1 ? targets : [job, project]).join(" ");
}

/** Scrapes or probes the monitor once, outside its schedule. */
export function checkMonitor(id: string): Promise<CheckResult> {
  return call("POST", "/api/v1/monitors/{id}/check", { path: { id } });
}

export type JobStatus = Schemas["JobStatus"];

export const jobStatus = (name: string) =>
  queryOptions({
    queryKey: ["jobs", "status", name],
    queryFn: ({ signal }) => get("/api/v1/jobs/{name}/status", { path: { name }, signal }),
  });

export const missingAlerts = () =>
  queryOptions({
    queryKey: ["missing-alerts"],
    queryFn: ({ signal }) => get("/api/v1/missing-alerts", { signal }),
    refetchInterval: 60_000,
  });

export type Consumer = Schemas["MonitorConsumer"];

export const monitorConsumers = (id: string) =>
  queryOptions({
    queryKey: ["monitors", "consumers", id],
    queryFn: ({ signal }) => get("/api/v1/monitors/{id}/consumers", { path: { id }, signal }),
    refetchInterval: REFRESH_MS,
  });

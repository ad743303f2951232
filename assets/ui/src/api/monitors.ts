/** Monitors: machines, websites and services with their state, as a view over hosts, targets and exporters. */
import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { ListFilter, Scope } from "./queries";
import type { AlertState, ListOf, Of, TargetSpec } from "./types";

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
export type MonitorPage = ListOf<"Monitors", Monitor>;
export type CheckResult = Of<"MonitorCheckResult">;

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
const pathOf = (id: string) => `/api/v1/monitors/${encodeURIComponent(id)}`;

export const monitors = (scope: Scope, filter: MonitorFilter) =>
  queryOptions({
    queryKey: ["monitors", "list", scope, filter],
    queryFn: ({ signal }) => get<MonitorPage>("/api/v1/monitors", { ...scope, ...filter }, signal),
    refetchInterval: REFRESH_MS,
    placeholderData: keepPreviousData,
  });

export const monitor = (id: string) =>
  queryOptions({
    queryKey: ["monitors", "one", id],
    queryFn: ({ signal }) => get<Monitor>(pathOf(id), {}, signal),
    refetchInterval: REFRESH_MS / 2,
  });

export type MonitorEventList = Of<"MonitorEvents">;
export type MonitorEvent = Of<"MonitorEvent">;

/** It reads a month of samples, so it is repeated seldom, and when the state changes. */
export const monitorEvents = (id: string, state: MonitorState) =>
  queryOptions({
    queryKey: ["monitor-events", id, state],
    queryFn: ({ signal }) => get<MonitorEventList>(`${pathOf(id)}/events`, {}, signal),
    refetchInterval: state === "up" ? 6 * REFRESH_MS : REFRESH_MS,
    placeholderData: keepPreviousData,
  });

/** Words that find a target's monitors, which do not carry its name. With several addresses they find similar ones, too. */
export function searchOfTarget({ targets, job, project }: TargetSpec): string {
  return (targets.length === 1 ? targets : [job, project]).join(" ");
}

/** Scrapes or probes the monitor once, outside its schedule. */
export function checkMonitor(id: string): Promise<CheckResult> {
  return call<CheckResult>("POST", `${pathOf(id)}/check`);
}

export type JobStatus = Of<"JobStatus">;

export const jobStatus = (name: string) =>
  queryOptions({
    queryKey: ["jobs", "status", name],
    queryFn: ({ signal }) => get<JobStatus>(`/api/v1/jobs/${encodeURIComponent(name)}/status`, {}, signal),
  });

export const missingAlerts = () =>
  queryOptions({
    queryKey: ["missing-alerts"],
    queryFn: ({ signal }) => get<Of<"MissingAlerts">>("/api/v1/missing-alerts", {}, signal),
    refetchInterval: 60_000,
  });

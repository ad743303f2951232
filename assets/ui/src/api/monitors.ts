/** Monitors: machines, websites and services with their state, as a view over hosts, targets and exporters. */
import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { ListFilter, Scope } from "./queries";
import type { Labels } from "./types";

/** The worst first. */
export const monitorStates = ["down", "degraded", "unknown", "maintenance", "up"] as const;
export type MonitorState = (typeof monitorStates)[number];

export const monitorTypes = [
  "machine",
  "website",
  "port",
  "database",
  "service",
  "device",
  "application",
] as const;
export type MonitorType = (typeof monitorTypes)[number];

export interface Monitor {
  id: string;
  name: string;
  address: string;
  project: string;
  machine?: string | null;
  type: MonitorType;
  pack?: string | null;
  service?: string | null;
  source: { kind: "host" | "target" | "exporter"; name: string };
  labels: Labels;
  matchers: string[];
  state: MonitorState;
  reason: string;
  error?: string | null;
  last_scrape?: string | null;
  alerts: {
    fingerprint: string;
    name: string;
    severity: string;
    state: string;
    summary: string;
    starts_at: string;
  }[];
  notifies: { receiver: string; title: string }[];
  availability?: number | null;
  day: { availability?: number | null; maintenance: boolean }[];
  usage?: { cpu?: number | null; memory?: number | null; disk?: number | null } | null;
  maintenance?: { name: string; until: string } | null;
}
export interface MonitorPage {
  items: Monitor[];
  total: number;
  facets?: Record<string, Record<string, number>>;
  as_of?: string | null;
}
export interface CheckResult {
  up: boolean;
  reason: string;
  duration_ms: number;
}

export interface MonitorFilter extends Pick<ListFilter, "q" | "state" | "sort" | "limit" | "offset"> {
  type?: string | undefined;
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

/** Scrapes or probes the monitor once, outside its schedule. */
export function checkMonitor(id: string): Promise<CheckResult> {
  return call<CheckResult>("POST", `${pathOf(id)}/check`);
}

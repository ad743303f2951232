/**
 * The portal's queries, one factory per resource. The first part of every key is a topic of `/api/v1/events`, so that
 * an event refetches exactly the affected queries.
 */
import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { get, text } from "./http";
import type { Alert, Alerts, History, Members, ObservedTargets, Receipts, Status } from "./types";

/** The dimensions that filter every list. */
export interface Scope {
  department?: string | undefined;
  project?: string | undefined;
  owner?: string | undefined;
  environment?: string | undefined;
}

export const scopeKeys = ["department", "project", "owner", "environment"] as const;

export function scopeOf(search: Scope): Scope {
  const { department, project, owner, environment } = search;
  return { department, project, owner, environment };
}

export function isScoped(scope: Scope): boolean {
  return scopeKeys.some((key) => scope[key] !== undefined);
}

export interface ListFilter {
  q?: string | undefined;
  state?: string | undefined;
  severity?: string | undefined;
  /** `false`: only unacknowledged alerts. */
  acknowledged?: string | undefined;
  region?: string | undefined;
  job?: string | undefined;
  sort?: string | undefined;
  limit?: number;
  offset?: number;
}

/** Scrapes, alerts and processes change outside the store and send no events, so poll. */
const observed = { refetchInterval: 10_000, placeholderData: keepPreviousData } as const;

export const observedTargets = (scope: Scope, filter: ListFilter) =>
  queryOptions({
    queryKey: ["targets", "observed", scope, filter],
    queryFn: ({ signal }): Promise<ObservedTargets> =>
      get("/api/v1/observed/targets", { params: { ...scope, ...filter }, signal }),
    ...observed,
  });

export const target = (name: string) =>
  queryOptions({
    queryKey: ["targets", "declared", name],
    queryFn: ({ signal }) => get("/api/v1/targets/{name}", { path: { name }, signal }),
  });

export const projects = (scope: Scope = {}) =>
  queryOptions({
    queryKey: ["projects", scope],
    queryFn: ({ signal }) => get("/api/v1/projects", { params: { ...scope, limit: 500 }, signal }),
    staleTime: 60_000,
    placeholderData: keepPreviousData,
  });

export const scrapeJobs = () =>
  queryOptions({
    queryKey: ["scrape-jobs"],
    queryFn: ({ signal }) => get("/api/v1/scrape-jobs", { params: { limit: 500 }, signal }),
    staleTime: 60_000,
  });

export const alerts = (scope: Scope, filter: ListFilter) =>
  queryOptions({
    queryKey: ["alerts", "list", scope, filter],
    queryFn: ({ signal }): Promise<Alerts> =>
      get("/api/v1/alerts", { params: { ...scope, ...filter }, signal }),
    ...observed,
  });

/** The page size of the alert list. */
export const ALERT_PAGE = 200;

/** What the list of alerts shows first. */
export const firstAlerts = (scope: Scope, { q, state, severity, acknowledged, region }: ListFilter) =>
  alerts(scope, { q, state, severity, acknowledged, region, limit: ALERT_PAGE, offset: 0 });

export const alert = (fingerprint: string) =>
  queryOptions({
    queryKey: ["alerts", "one", fingerprint],
    queryFn: ({ signal }): Promise<Alert> =>
      get("/api/v1/alerts/{fingerprint}", { path: { fingerprint }, signal }),
    refetchInterval: 10_000,
  });

/** The newest notifications; enough to show who was notified of each alert on a page. */
export const receipts = (limit: number) =>
  queryOptions({
    queryKey: ["receipts", limit],
    queryFn: ({ signal }): Promise<Receipts> => get("/api/v1/receipts", { params: { limit }, signal }),
    ...observed,
  });

export const status = () =>
  queryOptions({
    queryKey: ["status"],
    queryFn: ({ signal }): Promise<Status> => get("/api/v1/status", { signal }),
    ...observed,
    refetchInterval: 5_000,
  });

export const members = () =>
  queryOptions({
    queryKey: ["members"],
    queryFn: ({ signal }): Promise<Members> => get("/api/v1/members", { signal }),
    staleTime: 60_000,
    // Needed most when this node no longer answers.
    gcTime: Number.POSITIVE_INFINITY,
  });

export const history = (filter: {
  q?: string | undefined;
  kind?: string | undefined;
  name?: string | undefined;
  by?: string | undefined;
  /** Only revisions below this one. */
  before?: string | undefined;
}) =>
  queryOptions({
    queryKey: ["history", filter],
    queryFn: ({ signal }): Promise<History> =>
      get("/api/v1/history", { params: { ...filter, limit: 50 }, signal }),
    placeholderData: keepPreviousData,
  });

/** What differs between the states after two revisions, one entry an object. */
export const comparison = (revision: string, against: string) =>
  queryOptions({
    queryKey: ["history", "against", revision, against],
    queryFn: ({ signal }): Promise<History> =>
      get("/api/v1/history/{revision}", { path: { revision }, params: { against }, signal }),
    staleTime: Number.POSITIVE_INFINITY,
  });

export const revision = (id: string) =>
  queryOptions({
    queryKey: ["history", "one", id],
    queryFn: ({ signal }): Promise<History> =>
      get("/api/v1/history/{revision}", { path: { revision: id }, signal }),
  });

const LOG_LINES = 400;

/** The end of a component's log, as plain text. */
export const log = (node: string, component: string) =>
  queryOptions({
    queryKey: ["logs", node, component],
    queryFn: ({ signal }) =>
      text("/api/v1/logs/{node}/{component}", {
        path: { node, component },
        params: { tail: LOG_LINES },
        signal,
      }),
    refetchInterval: 3_000,
  });

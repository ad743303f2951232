/** Routing, notifications and silences. */
import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import type { NotifiedStep } from "./alertActions";
import type { Declared, Removed } from "./changes";
import { call, get } from "./http";
import type { OnCallNow } from "./onCall";
import type { Scope } from "./queries";
import type { Alert, Labels, Receipts, Schemas } from "./types";

/** A matcher as Alertmanager knows it; `any_of` where a pattern is only a list of values. */
export type Matcher = Omit<Schemas["MatcherPart"], "op"> & { op: "=" | "!=" | "=~" | "!~" };
/** One step of a path through the route tree. */
export type Part = Omit<Schemas["Part"], "what" | "matchers"> & {
  what: "policy" | "line" | "route" | "team" | "default";
  matchers: Matcher[];
};
/** Without a receiver, nobody is notified. */
export type TreeNode = Omit<Schemas["RouteNode"], "part" | "children"> & {
  part: Part;
  children: TreeNode[];
};

export const routeTree = () =>
  queryOptions({
    queryKey: ["routes", "tree"],
    queryFn: ({ signal }) => get<TreeNode>("/api/v1/routes/tree", {}, signal),
    placeholderData: keepPreviousData,
  });

export type NotifiedReceiver = Omit<Schemas["ToldWay"], "path" | "steps"> & {
  path: Part[];
  steps?: NotifiedStep[];
  on_call?: OnCallNow | null;
};
export type RouteExplanation = Omit<Schemas["Explained"], "told"> & { told: NotifiedReceiver[] };

export interface RouteQuery {
  labels: Labels;
  /** RFC 3339. Default: now. */
  at?: string | undefined;
  /** Unsaved changes that count as if they were saved. */
  changes?: (Declared | Removed)[];
}

export const explain = (question: RouteQuery) =>
  queryOptions({
    queryKey: ["routes", "explain", question],
    queryFn: ({ signal }) =>
      call<RouteExplanation>("POST", "/api/v1/routes/explain", { body: question, signal }),
    placeholderData: keepPreviousData,
    gcTime: 30_000,
  });

/** Sets the value of a secret, which cannot be read back. */
export function setSecret(name: string, value: string): Promise<void> {
  return call("POST", `/api/v1/secrets/${encodeURIComponent(name)}/value`, { body: { value } });
}

export type SilenceMatcher = Schemas["SilenceMatcher"];
export type SilenceState = "active" | "pending" | "expired";
export type ObservedSilence = Omit<Schemas["SilenceState"], "state" | "matchers"> & {
  state: SilenceState;
  matchers: SilenceMatcher[];
};
export type ObservedSilences = Omit<Schemas["Silences"], "items"> & { items: ObservedSilence[] };

export const silences = () =>
  queryOptions({
    queryKey: ["silences", "observed"],
    queryFn: ({ signal }) => get<ObservedSilences>("/api/v1/observed/silences", {}, signal),
    refetchInterval: 10_000,
    placeholderData: keepPreviousData,
  });

export type WouldHide = Omit<Schemas["Preview"], "alerts"> & { alerts: Alert[] };

export const wouldHide = (matchers: SilenceMatcher[]) =>
  queryOptions({
    queryKey: ["alerts", "would-hide", matchers],
    queryFn: ({ signal }) =>
      call<WouldHide>("POST", "/api/v1/silences/preview", { body: { matchers }, signal }),
    enabled: matchers.length > 0,
    refetchInterval: 10_000,
    placeholderData: keepPreviousData,
  });

/** Ends a silence now. */
export async function expireSilence(name: string): Promise<{ revision: string | undefined }> {
  let revision: string | undefined;
  await call("POST", `/api/v1/silences/${encodeURIComponent(name)}/expire`, {
    seen: (headers) => {
      revision = headers.get("X-WK-Index") ?? undefined;
    },
  });
  return { revision };
}

export interface ReceiptFilter {
  receiver?: string | undefined;
  channel?: string | undefined;
  state?: string | undefined;
  fingerprint?: string | undefined;
  before?: string | undefined;
  limit?: number;
}

/** The delivery results of notifications, newest first. */
export const notifications = (scope: Scope, filter: ReceiptFilter) =>
  queryOptions({
    queryKey: ["receipts", "list", scope, filter],
    queryFn: ({ signal }) => get<Receipts>("/api/v1/receipts", { ...scope, ...filter }, signal),
    refetchInterval: filter.before === undefined ? 10_000 : false,
    placeholderData: keepPreviousData,
  });

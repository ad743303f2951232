/** Routing, notifications and silences. */

import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { type Declared, type Removed, write } from "./changes";
import { call, get } from "./http";
import type { Scope } from "./queries";
import type { Alert, Of, Receipts, Schemas } from "./types";

/** A matcher as Alertmanager knows it; `any_of` where a pattern is only a list of values. */
export type Matcher = Of<"MatcherPart", { op: "=" | "!=" | "=~" | "!~" }>;
/** One step of a path through the route tree. */
export type Part = Of<
  "Part",
  {
    what: "policy" | "line" | "route" | "team" | "default";
    matchers: Matcher[];
  }
>;
/** Without a receiver, nobody is notified. */
export interface TreeNode extends Of<"RouteNode", { part: Part; children: Schemas["RouteNode"][] }> {
  children: TreeNode[];
}

export const routeTree = () =>
  queryOptions({
    queryKey: ["routes", "tree"],
    queryFn: ({ signal }): Promise<TreeNode> => get("/api/v1/routes/tree", { signal }),
    placeholderData: keepPreviousData,
  });

export type NotifiedReceiver = Of<
  "ToldWay",
  {
    path: Part[];
  }
>;
export type RouteExplanation = Of<"Explained", { told: NotifiedReceiver[] }>;

export type RouteQuery = Of<"Question", { changes?: (Declared | Removed)[] }>;

export const explain = (question: RouteQuery) =>
  queryOptions({
    queryKey: ["routes", "explain", question],
    queryFn: ({ signal }): Promise<RouteExplanation> =>
      call("POST", "/api/v1/routes/explain", { body: question, signal }),
    placeholderData: keepPreviousData,
    gcTime: 30_000,
  });

/** Sets the value of a secret, which cannot be read back. */
export function setSecret(name: string, value: string): Promise<void> {
  return call("POST", "/api/v1/secrets/{name}/value", { path: { name }, body: { value } });
}

export type SilenceMatcher = Schemas["SilenceMatcher"];
export type SilenceState = "active" | "pending" | "expired";
export type ObservedSilence = Of<
  "SilenceState",
  {
    state: SilenceState;
    matchers: SilenceMatcher[];
  }
>;
export type ObservedSilences = Of<"Silences", { items: ObservedSilence[] }>;

export const silences = () =>
  queryOptions({
    queryKey: ["silences", "observed"],
    queryFn: ({ signal }): Promise<ObservedSilences> => get("/api/v1/observed/silences", { signal }),
    refetchInterval: 10_000,
    placeholderData: keepPreviousData,
  });

export type WouldHide = Of<"Preview", { alerts: Alert[] }>;

export const wouldHide = (matchers: SilenceMatcher[]) =>
  queryOptions({
    queryKey: ["alerts", "would-hide", matchers],
    queryFn: ({ signal }): Promise<WouldHide> =>
      call("POST", "/api/v1/silences/preview", { body: { matchers }, signal }),
    enabled: matchers.length > 0,
    refetchInterval: 10_000,
    placeholderData: keepPreviousData,
  });

/** Ends a silence now. */
export const expireSilence = (name: string) =>
  write("POST", "/api/v1/silences/{name}/expire", { path: { name } });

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
    queryFn: ({ signal }): Promise<Receipts> =>
      get("/api/v1/receipts", { params: { ...scope, ...filter }, signal }),
    refetchInterval: filter.before === undefined ? 10_000 : false,
    placeholderData: keepPreviousData,
  });

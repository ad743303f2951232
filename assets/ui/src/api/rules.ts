/** Rules: their declarations, their state, and previews. */

import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { call, get, text } from "./http";
import type { Scope } from "./queries";
import type { ObservedRules, Preview, Rule, RuleTemplates, RuleTest, Schemas } from "./types";

export interface RuleFilter {
  q?: string | undefined;
  state?: string | undefined;
  severity?: string | undefined;
  kind?: string | undefined;
  group?: string | undefined;
  sort?: string | undefined;
  limit?: number;
  offset?: number;
}

export const observedRules = (scope: Scope, filter: RuleFilter) =>
  queryOptions({
    queryKey: ["rules", "observed", scope, filter],
    queryFn: ({ signal }): Promise<ObservedRules> =>
      get("/api/v1/observed/rules", { params: { ...scope, ...filter }, signal }),
    refetchInterval: 10_000,
    placeholderData: keepPreviousData,
  });

export const ruleGroups = () =>
  queryOptions({
    queryKey: ["rule-groups", "all"],
    queryFn: ({ signal }) => get("/api/v1/rule-groups", { params: { limit: 1000 }, signal }),
    staleTime: 30_000,
  });

export const ruleGroup = (name: string) =>
  queryOptions({
    queryKey: ["rule-groups", "one", name],
    queryFn: ({ signal }) => get("/api/v1/rule-groups/{name}", { path: { name }, signal }),
  });

/** As of now; `null` where there is none of that name, which is no error. */
export const ruleGroupNamed = (name: string) =>
  queryOptions({
    queryKey: ["rule-groups", "named", name],
    queryFn: async ({ signal }) => {
      const page = await get("/api/v1/rule-groups", { params: { q: name, limit: 1000 }, signal });
      return page.items.find((group) => group.name === name) ?? null;
    },
    staleTime: 0,
    retry: false,
  });

export const ruleTemplates = () =>
  queryOptions({
    queryKey: ["rule-templates"],
    queryFn: ({ signal }): Promise<RuleTemplates> => get("/api/v1/rules/templates", { signal }),
    staleTime: Number.POSITIVE_INFINITY,
  });

export const metrics = (q: string, limit = 50, region?: string) =>
  queryOptions({
    queryKey: ["metrics", q, limit, region],
    queryFn: ({ signal }) => get("/api/v1/rules/metrics", { params: { q, limit, region }, signal }),
    staleTime: 60_000,
    placeholderData: keepPreviousData,
  });

/** What the server needs to know of a rule to try it on recent data. */
export type Tried = Schemas["PreviewRequest"];

/** A newer preview cancels the older one, because the key changes. */
export const preview = (tried: Tried) =>
  queryOptions({
    queryKey: ["rule-preview", tried],
    queryFn: ({ signal }): Promise<Preview> =>
      call("POST", "/api/v1/rules/preview", { body: filled(tried), signal }),
    enabled: tried.expr.trim() !== "",
    retry: false,
    staleTime: 30_000,
    gcTime: 60_000,
    placeholderData: keepPreviousData,
  });

export type AudienceRequest = Schemas["AudienceRequest"];

export const audiences = (rule: AudienceRequest) =>
  queryOptions({
    queryKey: ["routes", "audiences", rule],
    queryFn: ({ signal }) => call("POST", "/api/v1/rules/audiences", { body: rule, signal }),
    retry: false,
    gcTime: 30_000,
    placeholderData: keepPreviousData,
  });

export const checked = (project: string, rule: Rule) =>
  queryOptions({
    queryKey: ["rule-check", project, rule],
    queryFn: ({ signal }) => call("POST", "/api/v1/rules/check", { body: filled({ project, rule }), signal }),
    enabled: rule.expr.trim() !== "",
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 60_000,
  });

export interface AlertHistoryFilter extends Scope {
  /** RFC 3339: no earlier. */
  from?: string | undefined;
  /** RFC 3339: earlier than this. */
  to?: string | undefined;
  group?: string | undefined;
  alert?: string | undefined;
  q?: string | undefined;
  state?: string | undefined;
  before?: string | undefined;
  limit?: number;
}

export const alertHistory = (filter: AlertHistoryFilter) =>
  queryOptions({
    queryKey: ["alerts", "history", filter],
    queryFn: ({ signal }) => get("/api/v1/alert-history", { params: { ...filter }, signal }),
    refetchInterval: 10_000,
    placeholderData: keepPreviousData,
  });

export const ruleTests = () =>
  queryOptions({
    queryKey: ["rule-tests", "all"],
    queryFn: ({ signal }) => get("/api/v1/rule-tests", { params: { limit: 1000 }, signal }),
  });

/** Runs tests that need not be saved. */
export function runTests(test: Pick<RuleTest["spec"], "rule_groups" | "tests" | "evaluation_interval">) {
  return call("POST", "/api/v1/rules/test", { body: test });
}

/** The rules of a project (or all) as a Prometheus rule file. */
export function exportRules(project: string | undefined, group?: string): Promise<string> {
  return text("/api/v1/rules/export", { params: { project, group } });
}

/** Drops empty strings, which are not valid durations. */
function filled<Body extends object>(body: Body): Body {
  return Object.fromEntries(Object.entries(body).filter(([, value]) => value !== "")) as Body;
}

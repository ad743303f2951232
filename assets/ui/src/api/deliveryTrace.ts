/** Explains who was notified of an alert, or why nobody was. */

import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { call } from "./http";
import type { Labels, Of } from "./types";

/** A finding that the portal has a translated sentence for. */
export type TraceFinding =
  | "rule"
  | "rule_dependency"
  | "rule_disabled"
  | "rule_missing"
  | "rule_unnamed"
  | "fired"
  | "pending"
  | "over"
  | "quiet"
  | "forgotten"
  | "ended_recovered"
  | "ended_gone"
  | "ended_unmatched"
  | "ended_removed"
  | "ended_paused"
  | "ended_changed"
  | "ended_replaced"
  | "open_no_data"
  | "open_ending"
  | "silenced"
  | "maintenance"
  | "inhibited"
  | "parent_down"
  | "route"
  | "nobody"
  | "muted"
  | "outside"
  | "acknowledged"
  | "delivered"
  | "merged"
  | "attempt_failed"
  | "failed"
  | "limited"
  | "quiet_hours"
  | "waiting"
  | "grouping"
  | "too_short"
  | "unwatched"
  | "no_data"
  | "outside_alertmanager"
  | "unexplained"
  | "nothing_sent"
  | "sent_forgotten"
  | "changed";

/** One stage that the alert passed through. */
export type TraceStep = Of<"WhyStep", { what: TraceFinding; verdict: "passed" | "stopped" | "unknown" }>;

export type DeliveryTrace = Of<"WhyAnswer", { steps: TraceStep[] }>;

export type TraceQuery = Of<"WhyQuestion", { labels: Labels }>;

export const why = (question: TraceQuery) =>
  queryOptions({
    queryKey: ["alerts", "why", question],
    queryFn: ({ signal }): Promise<DeliveryTrace> =>
      call("POST", "/api/v1/alerts/why", { body: question, signal }),
    enabled: Object.keys(question.labels).length > 0,
    placeholderData: keepPreviousData,
    gcTime: 30_000,
  });

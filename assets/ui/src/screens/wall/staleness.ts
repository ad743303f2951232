/** Detects stale data on a wall, where nobody would notice that it has frozen. */
import type { Query } from "@tanstack/react-query";
import { isTransient } from "../../api/http";

/** One query's status; times are in milliseconds. */
export interface QueryStatus {
  /** When it was last answered; 0 = never. */
  updated: number;
  /** The refetch interval. */
  interval: number | undefined;
  /** The last request failed. */
  isFailing: boolean;
}

/** How late a response may be. */
const PATIENCE_MS = 60_000;

export function queryStatusOf({ state, observers }: Query): QueryStatus {
  const interval = observers[0]?.options.refetchInterval;
  return {
    updated: state.dataUpdatedAt,
    interval: typeof interval === "number" ? interval : undefined,
    isFailing: isTransient(state.error),
  };
}

/** Since when the oldest data shown has been overdue. */
export function staleSince(queries: readonly QueryStatus[], now: number): number | undefined {
  const old = queries.filter(({ updated, interval = Number.POSITIVE_INFINITY, isFailing }) => {
    const most = isFailing ? PATIENCE_MS : interval + PATIENCE_MS;
    return updated > 0 && now - updated > most;
  });
  return old.length === 0 ? undefined : Math.min(...old.map(({ updated }) => updated));
}

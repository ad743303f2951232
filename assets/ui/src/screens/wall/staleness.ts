/** Whether what a screen shows is still true: nobody is there to notice that it stands still. */
import type { Query } from "@tanstack/react-query";
import { isTransient } from "../../api/http";

/** What is known of one question, in milliseconds. */
export interface QueryStatus {
  /** When it was last answered; 0 = never. */
  updated: number;
  /** It is asked again so often. */
  interval: number | undefined;
  /** The last answer was none. */
  isFailing: boolean;
}

/** An answer may be late by so much. */
const PATIENCE_MS = 60_000;

export function queryStatusOf({ state, observers }: Query): QueryStatus {
  const interval = observers[0]?.options.refetchInterval;
  return {
    updated: state.dataUpdatedAt,
    interval: typeof interval === "number" ? interval : undefined,
    isFailing: isTransient(state.error),
  };
}

/** Since when the oldest part of what is shown should have been newer. */
export function staleSince(asked: readonly QueryStatus[], now: number): number | undefined {
  const old = asked.filter(({ updated, interval = Number.POSITIVE_INFINITY, isFailing }) => {
    const most = isFailing ? PATIENCE_MS : interval + PATIENCE_MS;
    return updated > 0 && now - updated > most;
  });
  return old.length === 0 ? undefined : Math.min(...old.map(({ updated }) => updated));
}

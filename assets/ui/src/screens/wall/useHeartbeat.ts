/**
 * Keeps a screen running for months: checks that its link is valid, retries failed queries once the portal is back, and
 * reloads for each new version.
 */
import { type Query, useQuery, useQueryClient } from "@tanstack/react-query";
import { useEffect, useRef, useState } from "react";
import { isTransient, Problem } from "../../api/http";
import { type WallView, wallView } from "../../api/walls";
import { boot } from "../../app/boot";
import { queryStatusOf, staleSince } from "./staleness";

const DAY_MS = 86_400_000;
/** During an upgrade nodes of two versions answer in turn. */
const SETTLED_MS = 600_000;
const LOOK_MS = 5_000;

export interface Heartbeat {
  /** `undefined` until the portal has answered once. */
  view: WallView | undefined;
  /** The link is no longer valid. */
  hasEnded: boolean;
  /** Milliseconds since the epoch; `undefined` while the data is current. */
  staleSince: number | undefined;
}

/** The statuses for an invalid or expired link. */
const refused = [401, 403, 404];
const isOther = ({ queryKey }: Query) => queryKey[0] !== "wall";

export function useHeartbeat(): Heartbeat {
  const client = useQueryClient();
  const { data, error, dataUpdatedAt, errorUpdatedAt } = useQuery(wallView());
  const wasLost = useRef(false);

  useEffect(() => {
    if (errorUpdatedAt === 0) return;
    wasLost.current = true;
    // A frozen node keeps its connections, and a browser has few: nothing else would get through.
    void client.cancelQueries({ predicate: isOther });
  }, [client, errorUpdatedAt]);

  useEffect(() => {
    if (dataUpdatedAt === 0) return;
    const all = wasLost.current;
    wasLost.current = false;
    void client.refetchQueries({
      type: "active",
      predicate: (query) => isOther(query) && (all || isTransient(query.state.error)),
    });
  }, [client, dataUpdatedAt]);

  const version = data?.version;
  // biome-ignore lint/correctness/useExhaustiveDependencies: only right after an answer is there a page to load
  useEffect(() => {
    const age = performance.now();
    const isNew = version !== undefined && version !== boot.version;
    if (age > DAY_MS || (isNew && age > SETTLED_MS)) window.location.reload();
  }, [version, dataUpdatedAt]);

  const hasEnded = error instanceof Problem && refused.includes(error.status);
  return { view: data, hasEnded, staleSince: useOld() };
}

/** A panel that just scrolled into view is fetched right then, so only data that stays old counts as stale. */
function useOld(): number | undefined {
  const client = useQueryClient();
  const [[before, last], setSeen] = useState<[number?, number?]>([]);
  useEffect(() => {
    const check = () => {
      const active = client.getQueryCache().findAll({ type: "active" });
      setSeen(([, last]) => [last, staleSince(active.map(queryStatusOf), Date.now())]);
    };
    const timer = setInterval(check, LOOK_MS);
    return () => clearInterval(timer);
  }, [client]);
  return before === undefined ? undefined : last;
}

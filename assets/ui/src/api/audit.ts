/** The audit log, and the verification of its hash chain. */

import { infiniteQueryOptions, keepPreviousData, queryOptions } from "@tanstack/react-query";
import { get, routeAddress } from "./http";
import type { AuditPage, AuditRecord, History, HistoryEntry, Verified } from "./types";

export interface ActivityFilter {
  q?: string | undefined;
  by?: string | undefined;
  /** A verb of the audit, or `all`. Without it, only changes are listed. */
  verb?: string | undefined;
  outcome?: string | undefined;
  kind?: string | undefined;
  name?: string | undefined;
}

export type Activity = HistoryEntry | AuditRecord;
type ActivityPage = Pick<History | AuditPage, "next"> & { items: Activity[] };

/**
 * Newest first. A page may be short, and still have a next one. Changes are read from the history, which unlike the audit
 * has their content, and every object of a large import.
 */
export const activity = ({ q, kind, name, by, verb, outcome }: ActivityFilter) =>
  infiniteQueryOptions({
    queryKey: ["history", "activity", { q, kind, name, by, verb, outcome }],
    queryFn: ({ signal, pageParam }): Promise<ActivityPage> => {
      const shared = { q, kind, name, limit: 50, cursor: pageParam || undefined };
      if (!verb) return get("/api/v1/history", { params: { ...shared, by }, signal }) as Promise<History>;
      const params = { ...shared, actor: by, verb: verb === "all" ? undefined : verb, outcome };
      return get("/api/v1/audit", { params, signal }) as Promise<AuditPage>;
    },
    initialPageParam: "",
    getNextPageParam: (last) => last.next ?? undefined,
    placeholderData: keepPreviousData,
  });

/** Verifies the whole chain on the node that responds. */
export function verifyAudit(): Promise<Verified> {
  return get("/api/v1/audit/verify");
}

/** Everything that is kept, as JSON lines with the hashes. */
export const exportAddress = () => routeAddress("/api/v1/audit/export");

/** One record; `null` if it has expired or the user may not see it. */
export const oneRecord = (seq: string) =>
  queryOptions({
    queryKey: ["audit", "one", seq],
    queryFn: async ({ signal }) => {
      // The newest one below the next number.
      const page: AuditPage = await get("/api/v1/audit", {
        params: { cursor: Number(seq) + 1, limit: 1 },
        signal,
      });
      const [record] = page.items;
      return record?.seq === Number(seq) ? record : null;
    },
  });

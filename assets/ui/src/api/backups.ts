/** Backups on a schedule, and one to carry away. */

import { queryOptions } from "@tanstack/react-query";
import { blob, call, get } from "./http";
import type { Schemas } from "./types";

export type Backups = Schemas["Backups"];

export const SHORTEST_PASSPHRASE = 12;

export const backups = () =>
  queryOptions({
    queryKey: ["backups"],
    queryFn: ({ signal }) => get("/api/v1/backups", { signal }),
    refetchInterval: ({ state }) => (state.data?.place && state.data.items.length === 0 ? 2_000 : 30_000),
  });

export function backUpNow(): Promise<Backups> {
  return call("POST", "/api/v1/backups");
}

/** A new backup, encrypted with the passphrase. */
export function fetchBackup(passphrase: string): Promise<Blob> {
  const encoded = btoa(String.fromCharCode(...new TextEncoder().encode(passphrase)));
  return blob("/api/v1/snapshot", { headers: { "X-WK-Passphrase": encoded } });
}

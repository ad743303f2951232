/** Long-term storage of metrics. */
import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { StorageChecked } from "./types";

/** The place is in the settings. The rest comes from its programs, which send no events. */
export const longTerm = () =>
  queryOptions({
    queryKey: ["settings", "storage"],
    queryFn: ({ signal }) => get("/api/v1/storage", { signal }),
    refetchInterval: 30_000,
  });

/** Writes, reads, lists and deletes a small object in a place; without one, in the declared one. */
export function tryPlace(place: unknown): Promise<StorageChecked> {
  return call("POST", "/api/v1/storage/check", { body: place == null ? {} : { place } });
}

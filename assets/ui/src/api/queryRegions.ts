/** The regions that queries and the list of alerts can choose. */
import { queryOptions } from "@tanstack/react-query";
import { boot } from "../app/boot";
import { get } from "./http";
import type { Schemas } from "./types";

export type QueryRegion = Schemas["QueryRegion"];

/** This cluster and all its regions. No object can have this name. */
export const ALL_REGIONS = "_all";
const ALL_REGIONS_UID = "wk-regions";

export const queryRegions = () =>
  queryOptions({
    queryKey: ["regions", "choices"],
    queryFn: ({ signal }) => get("/api/v1/query-regions", { signal }),
    // A wall link cannot read regions.
    enabled: !boot.isWall,
    staleTime: 10_000,
    refetchInterval: ({ state }) => (state.data?.regions.length ? 10_000 : false),
  });

/** The uid of a choice's data source in Grafana. */
export function sourceOfRegion(region: string | undefined, regions: readonly QueryRegion[] = []) {
  return region === ALL_REGIONS ? ALL_REGIONS_UID : regions.find(({ name }) => name === region)?.grafana_uid;
}

/** The choice that a data source stands for. A deleted region stays one, so that it never shows this cluster's data. */
export function regionOfSource(uid: string | undefined, regions: readonly QueryRegion[] = []) {
  if (uid === ALL_REGIONS_UID) return ALL_REGIONS;
  return regions.find(({ grafana_uid }) => grafana_uid === uid)?.name ?? uid?.match(/^wk-region-(.+)/)?.[1];
}

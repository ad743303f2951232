/** Regions: other clusters that this one aggregates, as the responding node sees them. */
import { queryOptions } from "@tanstack/react-query";
import { get } from "./http";
import type { ObservedRegion, RegionDetail } from "./types";

/** The interval at which nodes poll regions. */
const LOOK_MS = 5_000;

export const observedRegions = () =>
  queryOptions({
    queryKey: ["regions", "observed"],
    queryFn: ({ signal }): Promise<ObservedRegion[]> => get("/api/v1/observed/regions", { signal }),
    refetchInterval: LOOK_MS,
  });

export const observedRegion = (name: string) =>
  queryOptions({
    queryKey: ["regions", "observed", name],
    queryFn: ({ signal }): Promise<RegionDetail> =>
      get("/api/v1/observed/regions/{name}", { path: { name }, signal }),
    refetchInterval: LOOK_MS,
  });

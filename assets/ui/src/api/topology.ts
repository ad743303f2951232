/** How far the cluster has grown, and how much each shard has. */
import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { get } from "./http";
import type { TopologyState } from "./types";

/** Settings change it, and programs that come and go, which send no events. */
const observed = { refetchInterval: 10_000, placeholderData: keepPreviousData } as const;

export const topology = () =>
  queryOptions({
    queryKey: ["settings", "topology"],
    queryFn: ({ signal }): Promise<TopologyState> => get("/api/v1/topology", { signal }),
    ...observed,
  });

export const shards = () =>
  queryOptions({
    queryKey: ["settings", "shards"],
    queryFn: ({ signal }) => get("/api/v1/shards", { signal }),
    ...observed,
  });

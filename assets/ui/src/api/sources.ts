/** Sources of targets, and the state of their pulls. */
import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { Schemas } from "./types";

export type SourceType = Schemas["SourceType"];
export type RecordType = Schemas["RecordType"];
export type SourceSpec = Schemas["Source"];
export type SourceResource = Schemas["SourceResource"];
export type SourceState = Schemas["SourceState"];

export const observedSources = () =>
  queryOptions({
    queryKey: ["sources", "observed"],
    queryFn: ({ signal }) => get("/api/v1/observed/sources", { signal }),
    refetchInterval: 5_000,
  });

/** Pulls a source now. With `letPass`, its list may remove any number of targets. */
export const pullSource = (name: string, letPass: boolean) =>
  call("POST", "/api/v1/sources/{name}/pull", { path: { name }, params: { let_pass: letPass || undefined } });

/** Remote storages that this cluster writes its series to, and the state of sending. */

import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { Of, Schemas } from "./types";

export type RemoteStorageSpec = Schemas["RemoteStorage"];

export type RemoteStorageResource = Schemas["RemoteStorageResource"];

export type RemoteState = "current" | "unknown" | "behind" | "losing";

/** The classification of a response, or of a failure to get one. */
export type Meaning =
  | "good"
  | "login"
  | "path"
  | "busy"
  | "broken"
  | "redirect"
  | "refused"
  | "name"
  | "certificate"
  | "late"
  | "silent"
  | "inside";

/** The sending state of one Prometheus. */
export type Sender = Of<"RemoteSender", { error?: Of<"RemoteError", { meaning: Meaning }> | null }>;

export type ObservedStorage = Of<"ObservedRemoteStorage", { senders: Sender[] }>;

/** A storage's response to an empty write request. */
export type Tried = Of<"RemoteStorageTest", { meaning: Meaning }>;

/** The sending state of all remote storages. */
export const observedStorages = () =>
  queryOptions({
    queryKey: ["remote-storages", "observed"],
    queryFn: ({ signal }): Promise<ObservedStorage[]> => get("/api/v1/observed/remote-storages", { signal }),
    refetchInterval: 10_000,
  });

/** Tests whether a storage accepts writes, saved or not. Writes nothing. */
export const tryStorage = (name: string, spec: RemoteStorageSpec): Promise<Tried> =>
  call("POST", "/api/v1/remote-storages/{name}/test", { path: { name }, body: { spec } });

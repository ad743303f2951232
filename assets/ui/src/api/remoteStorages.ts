/** Remote storages that this cluster writes its series to, and the state of sending. */
import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { Labels } from "./types";

export interface RemoteStorageSpec {
  title?: string;
  url: string;
  matchers?: string[];
  headers?: Record<string, string>;
  basic_auth?: { username: string; password_secret: string } | null;
  authorization?: { type?: string | null; credentials_secret: string } | null;
  tls_config?: { ca?: string | null; server_name?: string | null } | null;
  /** Of remote write: 1 or 2. */
  protocol?: number;
  read?: { url: string; read_recent?: boolean; filter_external_labels?: boolean } | null;
}

export interface RemoteStorageResource {
  kind?: "remote-storage";
  name: string;
  labels: Labels;
  spec: RemoteStorageSpec;
  revision: string;
  created: string;
  updated: string;
  by: string;
}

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
export interface Sender {
  /** Name of its node. */
  node: string;
  component: string;
  state: RemoteState;
  /** None while nothing has arrived yet. */
  behind_seconds?: number | null;
  pending: number;
  /** Samples within the last hour. */
  failed: number;
  dropped: number;
  /** Only for operators, like the log. */
  error?: { at: string; meaning: Meaning; said: string } | null;
}

export interface ObservedStorage {
  name: string;
  state: RemoteState;
  /** Whether old series are read back from it. */
  reads: boolean;
  senders: Sender[];
}

/** A storage's response to an empty write request. */
export interface Tried {
  ok: boolean;
  meaning: Meaning;
  said: string;
  /** Name of the node that sent the request. */
  node: string;
  took_ms: number;
}

/** The sending state of all remote storages. */
export const observedStorages = () =>
  queryOptions({
    queryKey: ["remote-storages", "observed"],
    queryFn: ({ signal }) => get<ObservedStorage[]>("/api/v1/observed/remote-storages", {}, signal),
    refetchInterval: 10_000,
  });

/** Tests whether a storage accepts writes, saved or not. Writes nothing. */
export const tryStorage = (name: string, spec: RemoteStorageSpec) =>
  call<Tried>("POST", `/api/v1/remote-storages/${encodeURIComponent(name)}/test`, { body: { spec } });

/** Upgrades of all nodes: how far they are, ending one, and the way back. */
import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { Schemas } from "./types";

export interface UpgradeBuild {
  version: string;
  sha256: string;
}

export type UpgradeStep = "preparing" | "ready" | "exchanging" | "done" | "refused" | "returned";

export interface UpgradeNode {
  id: string;
  name: string;
  state: UpgradeStep;
  why: string;
}

export interface UpgradeWait {
  node: string;
  on: "answer" | "quorum" | "file" | "exchange" | "program";
  program?: string | null;
}

export interface UpgradePlan {
  to: UpgradeBuild;
  rehearsal: boolean;
  by: string;
  since: string;
  state: "running" | "done" | "stopped";
  why: string;
  waits?: UpgradeWait | null;
  nodes: UpgradeNode[];
}

export interface Upgrades {
  plan?: UpgradePlan | null;
  /** What all nodes can return to. */
  back?: UpgradeBuild | null;
}

/** The newest upgrade. */
export const upgrade = () =>
  queryOptions({
    queryKey: ["upgrade"],
    queryFn: ({ signal }) => get<Upgrades>("/api/v1/upgrade", {}, signal),
    refetchInterval: ({ state }) => (state.data?.plan?.state === "running" ? 2_000 : 30_000),
  });

/** Ends one that runs; forgets one that was stopped. */
export function stopUpgrade(): Promise<Upgrades> {
  return call("DELETE", "/api/v1/upgrade");
}

/** Exchanges the binary of all nodes for the one that ran before. */
export function returnToBefore(): Promise<Upgrades> {
  return call("POST", "/api/v1/upgrade", { body: { back: true } });
}

/** Sends a binary or a bundle. The programs of a bundle are replaced from then on; a binary waits for `startUpgrade`. */
export function sendUpgradeFile(file: Blob, rehearsal: boolean): Promise<Schemas["UpgradeFile"]> {
  return call("POST", "/api/v1/upgrade/file", {
    params: { rehearsal },
    text: { type: "application/octet-stream", body: file },
  });
}

export function startUpgrade(sha256: string, rehearsal: boolean): Promise<Upgrades> {
  return call("POST", "/api/v1/upgrade", { body: { sha256, rehearsal } });
}

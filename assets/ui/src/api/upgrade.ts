/** Upgrades of all nodes: how far they are, ending one, and the way back. */

import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { Of, Schemas } from "./types";

export type UpgradeStep = "preparing" | "ready" | "exchanging" | "done" | "refused" | "returned";

export type UpgradeNode = Of<"UpgradeNode", { state: UpgradeStep }>;

export type UpgradeWait = Of<"UpgradeWait", { on: "answer" | "quorum" | "file" | "exchange" | "program" }>;

export type UpgradePlan = Of<
  "UpgradePlan",
  { state: "running" | "done" | "stopped"; waits?: UpgradeWait | null; nodes: UpgradeNode[] }
>;

export type Upgrades = Of<"Upgrade", { plan?: UpgradePlan | null }>;

/** The newest upgrade. */
export const upgrade = () =>
  queryOptions({
    queryKey: ["upgrade"],
    queryFn: ({ signal }): Promise<Upgrades> => get("/api/v1/upgrade", { signal }),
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

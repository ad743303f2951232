/** Deployment of an exporter to many hosts, in waves. */
import { call } from "./http";

/** The progress of a deployment. */
export interface Deployment {
  phase: "going" | "stopped" | "done";
  /** Hosts that it has been assigned to. */
  reached: number;
  total: number;
  since: string;
  by: string;
}

/** The automatic rollout of a newer version of an exporter's program. */
export interface Renewal {
  version: string;
  /** The version that hosts run until the rollout reaches them. */
  before: string;
  phase: "going" | "stopped" | "taken-back";
  since: string;
  /** Absent after a rollback. */
  waves?: { wave: number; waves: number; running: number; reached: number; total: number } | null;
  /** The error message of each failed host; for operators. */
  failed: Record<string, string>;
}

export interface DeploymentWish {
  hosts: string[];
  matchers: string[];
  /** Percentage of hosts in the first wave. */
  canary: number;
  /** Percent of each further wave. */
  wave: number;
  /** Continue without the hosts that cannot run it. */
  leave_out: boolean;
}

export interface DeploymentHost {
  host: string;
  os: string;
  arch: string;
  /** From 1; absent if the host is left out. */
  wave?: number | null;
  /** What keeps it from running there. */
  obstacles: { what: "silent" | "down" | "machine" | "port" | "disk"; about: string }[];
}

export type DeploymentAction = "stop" | "resume" | "undo";

const pathOf = (exporter: string, what: "deployment" | "renewal" = "deployment") =>
  `/api/v1/exporters/${encodeURIComponent(exporter)}/${what}`;

/** Checks every host, and starts the deployment unless `dry_run` is set. */
export async function deploy(exporter: string, body: DeploymentWish, dry_run: boolean) {
  const options = { params: { dry_run }, body };
  return (await call<{ hosts: DeploymentHost[] }>("POST", pathOf(exporter), options)).hosts;
}

export const steerDeployment = (exporter: string, action: DeploymentAction) =>
  call<void>("POST", `${pathOf(exporter)}/${action}`);

export const steerRenewal = (exporter: string, action: DeploymentAction) =>
  call<void>("POST", `${pathOf(exporter, "renewal")}/${action}`);

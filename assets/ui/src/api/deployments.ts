/** Deployment of an exporter to many hosts, in waves. */

import { call } from "./http";
import type { Of, Schemas } from "./types";

/** The progress of a deployment. */
export type Deployment = Schemas["ObservedDeployment"];

export type DeploymentWish = Schemas["DeploymentWish"];

export type DeploymentHost = Of<
  "DeploymentHost",
  { obstacles: Of<"DeploymentObstacle", { what: "silent" | "down" | "machine" | "port" | "disk" }>[] }
>;

export type DeploymentAction = "stop" | "resume" | "undo";

/** Checks every host, and starts the deployment unless `dry_run` is set. */
export async function deploy(exporter: string, body: DeploymentWish, dry_run: boolean) {
  const { hosts } = await call("POST", "/api/v1/exporters/{name}/deployment", {
    path: { name: exporter },
    params: { dry_run },
    body,
  });
  return hosts as DeploymentHost[];
}

export const steerDeployment = (exporter: string, action: DeploymentAction) =>
  call("POST", "/api/v1/exporters/{name}/deployment/{action}", { path: { name: exporter, action } });

export const steerRenewal = (exporter: string, action: DeploymentAction) =>
  call("POST", "/api/v1/exporters/{name}/renewal/{action}", { path: { name: exporter, action } });

/** One action on several monitors, written as one revision. */
import { reason, write } from "./changes";
import { call } from "./http";
import type { Choice } from "./recipients";
import type { Plan } from "./types";

const PATH = "/api/v1/monitor-changes";

export interface MonitorChange {
  monitors: string[];
  action: "pause" | "resume" | "remove" | "move" | "notify" | "edit" | "separate";
  title?: string | undefined;
  address?: string | undefined;
  project?: string | undefined;
  recipients?: Choice | undefined;
}

export const planMonitorChange = (body: MonitorChange) =>
  call<Plan>("POST", PATH, { params: { dry_run: true }, body });

export const changeMonitors = (body: MonitorChange, why = "") =>
  write("POST", PATH, { body, headers: reason(why) });

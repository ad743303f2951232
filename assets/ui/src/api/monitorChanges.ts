/** One action on several monitors, written as one revision. */

import { reason, write } from "./changes";
import { call } from "./http";
import type { Choice } from "./recipients";
import type { Of, Plan } from "./types";

export type MonitorChange = Of<
  "MonitorChange",
  {
    action: "pause" | "resume" | "remove" | "move" | "notify" | "edit" | "separate";
    recipients?: Choice | undefined;
  }
>;

export const planMonitorChange = (body: MonitorChange): Promise<Plan> =>
  call("POST", "/api/v1/monitor-changes", { params: { dry_run: true }, body });

export const changeMonitors = (body: MonitorChange, why = "") =>
  write("POST", "/api/v1/monitor-changes", { body, headers: reason(why) });

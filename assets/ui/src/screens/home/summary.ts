/** Summarises the overall state in one sentence, worst first. */
import type { MonitorPage, MonitorState } from "../../api/monitors";
import type { Alerts, ClusterNode, Status } from "../../api/types";
import { bySeverity } from "../../parts/severity";

export type Mood = "good" | "informed" | "attention" | "bad" | "blind" | "empty";

export interface Summary {
  mood: Mood;
  /** Counts that the sentence names. */
  critical: number;
  warning: number;
  info: number;
  down: number;
  unknown: number;
  up: number;
  faults: number;
}

function countsOf(page: MonitorPage): Record<MonitorState, number> {
  return { up: 0, degraded: 0, down: 0, maintenance: 0, paused: 0, unknown: 0, ...page.facets?.state };
}

/**
 * `blind` comes before everything: an empty list of alerts says nothing while nobody evaluates
 * rules or takes alerts.
 */
export function summarise(monitors: MonitorPage, firing: Alerts, status: Status): Summary {
  const health = countsOf(monitors);
  const { critical, warning, info, other } = bySeverity(firing.facets?.severity ?? {});
  const counts = {
    critical,
    // An unknown severity counts as a warning, as in the server's project health.
    warning: warning + other,
    info,
    down: health.down,
    unknown: health.unknown,
    up: health.up + health.degraded,
    faults: status.faults.length,
  };
  const mood = moodOf(counts, status.cluster.quorum && canAlert(status));
  return { mood: mood === "empty" && health.maintenance > 0 ? "good" : mood, ...counts };
}

/** `isAlerting`: rules are evaluated, and alerts are received. */
export function moodOf(counts: Omit<Summary, "mood">, isAlerting: boolean): Mood {
  if (!isAlerting) return "blind";
  if (counts.critical > 0) return "bad";
  const { warning, down, unknown, faults, info, up } = counts;
  if (warning + down + unknown + faults > 0) return "attention";
  if (info > 0) return "informed";
  return up === 0 ? "empty" : "good";
}

/** Whether rules are evaluated and alerts are received. */
export function canAlert(status: Status): boolean {
  return ["prometheus", "alertmanager"].every((name) => running(status, name).ready > 0);
}

/** The node responds, even if it is degraded. */
export function isUp(node: ClusterNode): boolean {
  return node.state === "ready" || node.state === "degraded";
}

/** Whether a component is this program; in further shards its name has a numeric suffix. */
export function isProgram(component: string, name: string): boolean {
  return component.replace(/_\d+$/, "") === name;
}

/** How many instances of a program are ready, of how many. */
export function running(status: Status, name: string): { ready: number; all: number } {
  const all = status.components.filter((component) => isProgram(component.name, name));
  return { ready: all.filter((component) => component.state === "ready").length, all: all.length };
}

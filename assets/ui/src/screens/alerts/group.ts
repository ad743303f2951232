/** Alerts in groups, the worst first. */
import type { Alert } from "../../api/types";
import { alertText } from "../../parts/alertText";
import { distinguishingLabels } from "../../parts/distinguishingLabels";
import { severityRank } from "../../parts/severity";
import { subjectOf } from "../../parts/subjectOf";

export type Grouping = "project" | "alertname" | "none";

export interface AlertGroup {
  /** The shared value; empty for alerts without one and when ungrouped. */
  key: string;
  /** Highest severity inside that is not silenced or inhibited, else the highest at all. */
  severity: string;
  alerts: Alert[];
}

/** Firing alerts come before silenced, inhibited and pending ones. */
const needs = ({ state }: Alert) => (state === "firing" ? 0 : state === "pending" ? 1 : 2);

/** Groups in which something fires first, then by severity, size and name. The order inside is the server's. */
export function grouped(alerts: readonly Alert[], by: Grouping): AlertGroup[] {
  const groups = new Map<string, Alert[]>();
  for (const alert of alerts) {
    const key = by === "none" ? "" : by === "project" ? alert.project : alert.name;
    groups.set(key, [...(groups.get(key) ?? []), alert]);
  }
  return [...groups]
    .map(([key, members]) => ({
      key,
      alerts: members.sort((a, b) => needs(a) - needs(b)),
      severity: worst(members),
      need: Math.min(...members.map(needs)),
    }))
    .sort(
      (a, b) =>
        a.need - b.need ||
        severityRank(a.severity) - severityRank(b.severity) ||
        b.alerts.length - a.alerts.length ||
        a.key.localeCompare(b.key),
    );
}

function worst(alerts: readonly Alert[]): string {
  const loud = alerts.filter((alert) => alert.state === "firing");
  const [first] = [...(loud.length > 0 ? loud : alerts)].sort(
    (a, b) => severityRank(a.severity) - severityRank(b.severity),
  );
  return first?.severity ?? "";
}

/** One row of the list: a group's header or one of its alerts. */
export type Line = { group: AlertGroup } | { alert: Alert };

export function linesOf(groups: readonly AlertGroup[], heads: boolean, folded: ReadonlySet<string>): Line[] {
  return groups.flatMap((group) => [
    ...(heads ? [{ group }] : []),
    ...(heads && folded.has(group.key) ? [] : group.alerts.map((alert) => ({ alert }))),
  ]);
}

/** For each alert, the labels in which it differs from those whose rows read the same. */
export function differences(alerts: readonly Alert[]): Map<Alert, string> {
  const alike = new Map<string, Alert[]>();
  for (const alert of alerts) {
    const key = JSON.stringify([alertText(alert), subjectOf(alert), alert.project, alert.severity]);
    alike.set(key, [...(alike.get(key) ?? []), alert]);
  }
  const texts = new Map<Alert, string>();
  for (const members of alike.values()) {
    const names = distinguishingLabels(members.map(({ labels }) => labels));
    for (const alert of members) {
      const own = names.filter((name) => alert.labels[name]);
      texts.set(alert, own.map((name) => `${name}=${alert.labels[name]}`).join(" "));
    }
  }
  return texts;
}

/** The last seven days for a report: availability, critical alerts, and who handled them. */

import type { Schemas, TimelineEntry, Transition } from "../../api/types";
import { severityOf } from "../../parts/severity";
import { subjectOf } from "../../parts/subjectOf";

const DAYS = 7;

/** Midnight a week ago: the same for the whole day. */
export function weekBegan(now: number): number {
  const began = new Date(now);
  began.setHours(0, 0, 0, 0);
  return began.setDate(began.getDate() - DAYS);
}

export type ProjectAvailability = Pick<
  Schemas["ProjectAvailability"],
  "project" | "availability" | "monitors"
>;

/** Of several projects together; every monitor counts alike. */
export function availabilityOf(
  projects: readonly { project: string }[],
  all: readonly ProjectAvailability[],
): number | undefined {
  const names = new Set(projects.map(({ project }) => project));
  const own = all.filter(({ project }) => names.has(project));
  const monitors = own.reduce((sum, it) => sum + it.monitors, 0);
  const sum = own.reduce((sum, it) => sum + (it.availability ?? 0) * it.monitors, 0);
  return monitors === 0 ? undefined : sum / monitors;
}

export interface Critical {
  fingerprint: string;
  alert: string;
  project: string;
  subject: string | undefined;
  /** When it first fired, in milliseconds. */
  from: number;
  /** All its firings that are over, in milliseconds. */
  lasted: number;
  /** When the one began that goes on. */
  since: number | undefined;
}

/** The critical alerts of a time, the longest first; `changes` are the newest first. */
export function criticalOf(changes: readonly Transition[], began: number, now: number): Critical[] {
  const found = new Map<string, Critical>();
  for (const change of [...changes].reverse()) {
    const { fingerprint, alert, project, labels, state, at } = change;
    if (severityOf(labels.severity ?? "") !== "critical") continue;
    const time = Date.parse(at);
    // One that ends without having begun fired before.
    const from = state === "firing" ? time : began;
    const known = found.get(fingerprint);
    const it = known ?? {
      fingerprint,
      alert,
      project,
      subject: subjectOf(change),
      from,
      lasted: 0,
      since: from,
    };
    found.set(fingerprint, it);
    if (state === "firing") it.since ??= time;
    else if (it.since !== undefined) {
      it.lasted += time - it.since;
      it.since = undefined;
    }
  }
  const whole = ({ lasted, since = now }: Critical) => lasted + now - since;
  return [...found.values()].sort((a, b) => whole(b) - whole(a));
}

/** Who took an alert, or was given it, since then; each once. */
export function carersOf(timeline: readonly TimelineEntry[], began: number): string[] {
  const names = timeline
    .filter(({ at }) => Date.parse(at) >= began)
    .flatMap(({ what, by, to }) => (what === "acknowledged" ? by : what === "assigned" ? to : null) || []);
  return [...new Set(names)];
}

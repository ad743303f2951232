/** Summarises all projects in the home page's terms. */
import type { Overview } from "../../api/types";
import { moodOf, type Summary } from "../home/summary";

type Seen = Pick<Overview, "items" | "elsewhere" | "as_of" | "alertmanager">;

export function summaryOf({ items, elsewhere, as_of, alertmanager }: Seen): Summary {
  const counts = { critical: 0, warning: 0, info: 0, down: 0, unknown: 0, up: 0, faults: 0 };
  for (const alerts of [elsewhere, ...items.map((project) => project.alerts)]) {
    counts.critical += alerts.critical;
    // An unknown severity counts as a warning.
    counts.warning += alerts.warning + alerts.other;
    counts.info += alerts.info;
  }
  for (const { targets } of items) {
    counts.down += targets.down;
    counts.unknown += targets.unknown;
    counts.up += targets.up;
  }
  return { mood: moodOf(counts, Boolean(as_of) && alertmanager), ...counts };
}

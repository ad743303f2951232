/** The days that a report covers, in the reader's time zone. */
import { addDays } from "../../parts/days";

/** The first and the last day, as `2026-01-31`. */
export interface Period {
  from: string;
  to: string;
}

export const PRESETS = ["week", "month", "last_month"] as const;
export type Preset = (typeof PRESETS)[number];

export function presetPeriod(preset: Preset, today: string): Period {
  if (preset !== "last_month") return { from: addDays(today, preset === "week" ? -6 : -29), to: today };
  const to = addDays(`${today.slice(0, 8)}01`, -1);
  return { from: `${to.slice(0, 8)}01`, to };
}

/** From the first day's midnight to the one after the last day. */
export function instants({ from, to }: Period): { from: string; to: string } {
  const midnight = (date: string) => new Date(`${date}T00:00:00`).toISOString();
  return { from: midnight(from), to: midnight(addDays(to, 1)) };
}

/** The times of a maintenance as its dialog holds them, and the spec that they come to. */
import type { MaintenanceSpec } from "../../api/maintenance";
import { today } from "../../parts/days";
import { type Weekday, weekdayOf } from "../../parts/weekdays";

export const modes = ["now", "once", "weekly", "monthly"] as const;
/** Which weekday of the month; `day` is a day by its number, `last_day` the last one. */
export const positions = ["first", "second", "third", "fourth", "last", "day", "last_day"] as const;

export interface Schedule {
  mode: (typeof modes)[number];
  date: string;
  time: string;
  duration: string;
  zone: string;
  weekdays: Weekday[];
  position: (typeof positions)[number];
  weekday: Weekday;
  day: string;
}

const weeks = { first: 1, second: 2, third: 3, fourth: 4, last: -1 } as const;

export function defaultSchedule(now: Date, zone: string): Schedule {
  const date = today(now);
  const weekday = weekdayOf(date);
  const monthly = { position: "second", weekday: "tuesday", day: "1" } as const;
  return { mode: "now", date, time: "22:00", duration: "2h", zone, weekdays: [weekday], ...monthly };
}

function repeatOf({ mode, weekdays, position, weekday, day }: Schedule) {
  if (mode === "weekly") return { weekdays };
  if (position === "day") return { day: Number(day) };
  if (position === "last_day") return { day: -1 };
  return { weekdays: [weekday], week: weeks[position] };
}

export function specOf(schedule: Schedule, monitors: string[], now: Date): MaintenanceSpec {
  const { mode, date, time, zone } = schedule;
  const duration = schedule.duration.replaceAll(" ", "");
  // In UTC, since a time on the clock is ambiguous in the hour that comes twice.
  if (mode === "now") return { monitors, duration, starts: now.toISOString().slice(0, 19) };
  if (mode === "once") return { monitors, duration, zone, starts: `${date}T${time}` };
  return { monitors, duration, zone, starts: `${today(now)}T${time}`, repeat: repeatOf(schedule) };
}

/** The field of the dialog that a path of the server's errors means. */
export function fieldOf(path: string): "starts" | "duration" | "zone" | "repeat" | undefined {
  return (["starts", "duration", "zone", "repeat"] as const).find((field) =>
    path.startsWith(`spec/${field}`),
  );
}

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

/** The schedule that shows a stored spec. */
export function scheduleOf({ starts, duration, zone, repeat }: MaintenanceSpec, now: Date): Schedule {
  const usual = defaultSchedule(now, zone || "UTC");
  const once: Schedule = {
    ...usual,
    mode: "once",
    date: starts.slice(0, 10),
    time: starts.slice(11, 16),
    duration,
  };
  if (!repeat) return once;
  const { weekdays = [], week, day } = repeat;
  if (day === -1) return { ...once, mode: "monthly", position: "last_day" };
  if (day != null) return { ...once, mode: "monthly", position: "day", day: String(day) };
  if (week == null) return { ...once, mode: "weekly", weekdays };
  const position = positions[week === weeks.last ? 4 : week - 1] ?? usual.position;
  return { ...once, mode: "monthly", position, weekday: weekdays[0] ?? usual.weekday };
}

/**
 * The stored spec with the edits. The form holds less than a spec can: seconds, the first and last day of a
 * repetition, several weekdays of a month. That stays unless its field was changed.
 */
export function editedSpec(stored: MaintenanceSpec, schedule: Schedule, now: Date): MaintenanceSpec {
  const specFor = (times: Schedule) => specOf(times, stored.monitors, now);
  const [before, after] = [specFor(scheduleOf(stored, now)), specFor(schedule)];
  const isChanged = (field: keyof MaintenanceSpec) =>
    JSON.stringify(before[field]) !== JSON.stringify(after[field]);
  const firstDay = (stored.repeat && after.repeat ? stored : after).starts.slice(0, 10);
  const hasMoved = isChanged("starts") || !stored.repeat !== !after.repeat;
  return {
    ...stored,
    duration: after.duration,
    zone: isChanged("zone") ? after.zone : stored.zone,
    starts: hasMoved ? firstDay + after.starts.slice(10) : stored.starts,
    repeat: isChanged("repeat")
      ? after.repeat && { ...after.repeat, until: stored.repeat?.until }
      : stored.repeat,
  };
}

/** The field of the dialog that a path of the server's errors means. */
export function fieldOf(path: string): "starts" | "duration" | "zone" | "repeat" | undefined {
  return (["starts", "duration", "zone", "repeat"] as const).find((field) =>
    path.startsWith(`spec/${field}`),
  );
}

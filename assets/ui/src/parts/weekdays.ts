/** Days of the week, as the API names them and as people read them. */
import { addDays, midnight } from "./days";

export const weekdays = [
  "monday",
  "tuesday",
  "wednesday",
  "thursday",
  "friday",
  "saturday",
  "sunday",
] as const;
export type Weekday = (typeof weekdays)[number];

const A_MONDAY = "2024-01-01";

export const weekdayOf = (date: string): Weekday =>
  weekdays[(new Date(midnight(date)).getUTCDay() + 6) % 7] ?? "monday";

/** For a select, or a row of toggles. */
export function weekdayChoices(language: string, length: "short" | "long") {
  const format = new Intl.DateTimeFormat(language, { weekday: length, timeZone: "UTC" });
  return weekdays.map((value, at) => ({ value, text: format.format(midnight(addDays(A_MONDAY, at))) }));
}

/** Dates as strings (`2026-01-05`) without a time zone, and who is on call on them. */
import type { OnCallDay, OnCallList } from "../api/onCall";

const DAY_MS = 86_400_000;

/** Midnight in UTC: only for arithmetic and for formatters set to UTC. */
export const midnight = (date: string) => Date.parse(`${date}T00:00:00Z`);
const dateOf = (ms: number) => new Date(ms).toISOString().slice(0, 10);

export const isDate = (text: string | undefined): text is string =>
  text !== undefined && /^\d{4}-\d{2}-\d{2}$/.test(text) && !Number.isNaN(midnight(text));

export const addDays = (date: string, days: number) => dateOf(midnight(date) + days * DAY_MS);

/** The Monday of the week in which a day lies. */
export function mondayOf(date: string): string {
  const weekday = new Date(midnight(date)).getUTCDay();
  return addDays(date, -((weekday + 6) % 7));
}

/** Today in local time. */
export function today(now = new Date()): string {
  return dateOf(now.getTime() - now.getTimezoneOffset() * 60_000);
}

/** Somebody on call, from one handover to another. */
export interface Span {
  /** Name of the rotation. */
  name: string;
  /** The rotation's title. */
  title: string;
  from: string;
  until: string;
}

/** A day's shifts, each with its start and end. */
export const shiftsOf = ({ from, until, shifts }: OnCallDay) =>
  shifts.map((shift, at) => ({ ...shift, from: shifts[at - 1]?.until ?? from, until: shift.until ?? until }));

/** When a contact is on call, the next time first; days that follow each other are joined. */
export function spansOf({ items }: OnCallList, contact: string): Span[] {
  const spans = items.flatMap(({ name, title, days }) => {
    const own: Span[] = [];
    for (const { from, until } of days.flatMap(shiftsOf).filter((shift) => shift.contact === contact)) {
      const last = own.at(-1);
      if (last?.until === from) last.until = until;
      else own.push({ name, title, from, until });
    }
    return own;
  });
  return spans.sort((a, b) => a.from.localeCompare(b.from));
}

/** Days of a rotation that are not as usual, as a form holds them. */
import type { DaysOf } from "../../api/onCall";
import { isDate } from "../../parts/days";

export interface DaysDraft {
  /** Tells them apart while they are written; never saved. */
  id: number;
  contact: string;
  from: string;
  /** Empty = that one day. */
  to: string;
  /** Empty = at the handover. */
  fromTime: string;
  toTime: string;
}

let ids = 0;

export function daysDraft({ contact, from, to, from_time, to_time }: DaysOf): DaysDraft {
  ids += 1;
  return { id: ids, contact, from, to: to ?? "", fromTime: from_time ?? "", toTime: to_time ?? "" };
}

export const emptyDays = () => daysDraft({ contact: "", from: "" });

export const daysSpec = ({ contact, from, to, fromTime, toTime }: DaysDraft): DaysOf => ({
  contact,
  from,
  ...(to === "" || to === from ? {} : { to }),
  ...(fromTime === "" ? {} : { from_time: fromTime }),
  ...(toTime === "" ? {} : { to_time: toTime }),
});

export const areWhole = (days: readonly DaysDraft[]) =>
  days.every(({ contact, from, to }) => contact !== "" && isDate(from) && (to === "" || isDate(to)));

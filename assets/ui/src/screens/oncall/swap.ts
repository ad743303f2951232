/** A rotation after somebody has taken a day. */
import type { DaysOf, RotationSpec } from "../../api/onCall";
import { addDays } from "../../parts/days";

const isOnly = ({ from, to, from_time, to_time }: DaysOf, date: string) =>
  from === date && (to ?? from) === date && !from_time && !to_time;

/** Replaces an earlier swap of exactly that day; longer absences and swaps stay. */
export function taken(spec: RotationSpec, date: string, contact: string): RotationSpec {
  const others = (spec.swaps ?? []).filter((days) => !isOnly(days, date));
  return { ...spec, swaps: [...others, { contact, from: date }] };
}

/** A day runs from handover to handover, so hours before the handover lie on the next date. */
export function withHoursSwapped(
  spec: RotationSpec,
  date: string,
  contact: string,
  from_time: string,
  to_time: string,
): RotationSpec {
  const from = from_time < (spec.handover ?? "09:00") ? addDays(date, 1) : date;
  return { ...spec, swaps: [...(spec.swaps ?? []), { contact, from, from_time, to_time }] };
}

import type { TimelineEntry } from "../../api/types";

/** A message that went through at once is one row, not three. Attempts that failed stay. */
export function withoutPassedSteps(entries: readonly TimelineEntry[]): TimelineEntry[] {
  return entries.filter(({ what, receiver, channel }, at) => {
    const next = entries.slice(at + 1).find((it) => it.receiver === receiver && it.channel === channel)?.what;
    return !(what === "queued" && next === "sent") && !(what === "sent" && next === "delivered");
  });
}

/** Which changes are shown for review before they are written. All others are saved at once and can be undone. */
import type { Plan } from "../api/types";

/** A change of more objects than this affects many. A pack's service stays below it. */
export const MANY = 10;

export function needsReview({ changes, errors, warnings, notified, unrouted = [] }: Plan): boolean {
  const changed = changes.filter(({ action }) => action !== "unchanged");
  const hasRemarks = errors.length + warnings.length + notified.length + unrouted.length > 0;
  return (
    hasRemarks ||
    changed.length === 0 ||
    changed.length > MANY ||
    changed.some(({ action }) => action === "delete")
  );
}

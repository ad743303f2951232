/** The plan of a removal, as its review shows it. */
import type { Monitor } from "../../api/monitors";
import type { Plan } from "../../api/types";

/** Leaves out who would be notified of the removed monitors, since they raise no more alerts. */
export function removalPlan(plan: Plan, removed: Pick<Monitor, "labels">[]): Plan {
  const gone = new Set(removed.map(({ labels }) => `instance=${JSON.stringify(labels.instance)}`));
  return { ...plan, notified: plan.notified.filter(({ matchers }) => !matchers.some((it) => gone.has(it))) };
}

/** Decides whether an upgrade is still shown. */
import type { UpgradePlan } from "../../api/upgrade";

/** A successful upgrade is shown this long, so that a returning user sees how it ended. */
const SHOWN_MS = 24 * 3_600_000;

export function isShown(plan: UpgradePlan, now: number): boolean {
  return plan.state !== "done" || now - Date.parse(plan.since) < SHOWN_MS;
}

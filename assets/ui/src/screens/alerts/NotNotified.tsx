/** Why an alert has no notification. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { type TraceFinding, why } from "../../api/deliveryTrace";
import type { Alert } from "../../api/types";

const obstacles: readonly TraceFinding[] = [
  "silenced",
  "maintenance",
  "inhibited",
  "parent_down",
  "nobody",
  "muted",
  "outside",
];

export function NotNotified({ alert }: { alert: Alert }) {
  const { t } = useTranslation();
  const { state, labels, receivers } = alert;
  const isActive = state === "firing" || state === "silenced" || state === "inhibited";
  const query = useQuery(why(isActive ? { labels } : { labels, at: alert.starts_at }));
  if (state === "firing" && receivers.length === 0) return t("receipt.none_route");
  const steps = query.data?.steps.filter(({ what }) => obstacles.includes(what)) ?? [];
  if (steps.length > 0) {
    return steps.map(({ what, name, more }) => t(`notifications.why.step.${what}`, { name, more })).join(" ");
  }
  if (state === "silenced" || state === "inhibited") return t(`receipt.none_${state}`);
  return state === "firing" && query.isSuccess ? t("receipt.none_yet") : null;
}

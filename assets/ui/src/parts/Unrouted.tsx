/** Warns of alerts that a change sets up and that would reach nobody. */
import { Alert, List } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { Plan } from "../api/types";

export function Unrouted({ plan }: { plan: Pick<Plan, "unrouted"> }) {
  const { t } = useTranslation();
  if (!plan.unrouted?.length) return null;
  return (
    <Alert color="yellow" variant="outline" role="status" title={t("plan.unrouted.title")}>
      <List size="sm" mb="xs">
        {plan.unrouted.map(({ project, alerts }) => (
          <List.Item key={project}>
            {t("plan.notified.which", {
              severities: alerts.join(", ") || t("plan.unrouted.critical"),
              of: project || t("plan.notified.no_project"),
            })}
          </List.Item>
        ))}
      </List>
      {t("plan.unrouted.advice")}
    </Alert>
  );
}

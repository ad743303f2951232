/** What silences an alert: a maintenance, or silences by their ids. */
import { useTranslation } from "react-i18next";
import type { Alert } from "../../api/types";
import { absolute } from "../../parts/time";

export function SilencedBy({ alert: { maintenance, silenced_by } }: { alert: Alert }) {
  const { t, i18n } = useTranslation();
  if (!maintenance) return silenced_by.join(", ") || t("alerts.not_silenced");
  const { title } = maintenance;
  const until = absolute(Date.parse(maintenance.until), i18n.language);
  return title ? t("alerts.maintenance_named", { title, until }) : t("alerts.maintenance_until", { until });
}

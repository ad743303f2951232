/** Who is notified when a monitor is down. */
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import style from "./Monitors.module.css";

export function Notifies({ monitor }: { monitor: Pick<Monitor, "notifies" | "down_alerts"> }) {
  const { t, i18n } = useTranslation();
  if (monitor.down_alerts.length === 0) {
    return (
      <span className={style.nobody} title={t("monitors.no_alert")}>
        {t("monitors.no_alert")}
      </span>
    );
  }
  if (monitor.notifies.length === 0) return <span className={style.nobody}>{t("alerts.told.nobody")}</span>;
  const names = new Intl.ListFormat(i18n.language, { style: "narrow" }).format(
    monitor.notifies.map(({ title }) => title),
  );
  return <span title={names}>{names}</span>;
}

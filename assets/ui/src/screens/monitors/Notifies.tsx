/** Who receives a monitor's critical alerts. */
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import style from "./Monitors.module.css";

export function Notifies({ monitor }: { monitor: Pick<Monitor, "notifies"> }) {
  const { t, i18n } = useTranslation();
  if (monitor.notifies.length === 0) return <span className={style.nobody}>{t("alerts.told.nobody")}</span>;
  const names = new Intl.ListFormat(i18n.language, { style: "narrow" }).format(
    monitor.notifies.map(({ title }) => title),
  );
  return <span title={names}>{names}</span>;
}

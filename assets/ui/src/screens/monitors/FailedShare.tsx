/** The share of an application's requests that has failed in the last five minutes. */
import { useTranslation } from "react-i18next";
import style from "./Monitors.module.css";

/** Where `RequestsFail` begins. */
const HIGH = 0.05;

export function FailedShare({ share }: { share: number }) {
  const { t, i18n } = useTranslation();
  const text = share.toLocaleString(i18n.language, { style: "percent", maximumSignificantDigits: 2 });
  return (
    <span
      className={style.failed}
      data-high={share > HIGH || undefined}
      title={t("monitor.failed_share_help")}
    >
      {t("monitor.failed_share", { share: text })}
    </span>
  );
}

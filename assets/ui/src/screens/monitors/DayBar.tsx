/** A monitor's last 24 hours, one mark for each half hour. */
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { percent } from "../projects/words";
import style from "./Monitors.module.css";

type Slot = Monitor["day"][number];

function stateOf({ availability, maintenance }: Slot) {
  if (maintenance && (availability ?? 1) === 1) return "maintenance";
  if (availability == null) return "unknown";
  if (availability === 1) return "up";
  return availability === 0 ? "down" : "degraded";
}

export function DayBar({ monitor, large = false }: { monitor: Monitor; large?: boolean }) {
  const { day } = monitor;
  const { t, i18n } = useTranslation();
  const outages = day.filter(({ availability }) => availability != null && availability < 1).length;
  const measured = day.some(({ availability }) => availability != null);
  const label =
    outages > 0
      ? t("monitors.outages", { count: outages })
      : t(measured ? "monitors.no_outage" : "monitor.state.unknown");
  return (
    <div className={style.day} data-large={large || undefined} role="img" aria-label={label}>
      {day.map((slot, index) => {
        const hours = (day.length - 1 - index) / 2;
        const state = hours === 0 && monitor.state === "down" ? "down" : stateOf(slot);
        const value =
          state === "degraded" ? percent(slot.availability ?? 0, i18n.language) : t(`monitor.state.${state}`);
        return (
          <span
            key={hours}
            data-state={state}
            title={t(hours === 0 ? "monitors.slot_now" : "monitors.slot", { hours, value })}
          />
        );
      })}
    </div>
  );
}

/** How much of a machine's CPU, memory and fullest disk is in use. */
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import style from "./Monitors.module.css";

const HIGH = 0.9;

export function Usage({ usage }: { usage: NonNullable<Monitor["usage"]> }) {
  const { t } = useTranslation();
  return (
    <div className={style.usage}>
      {(["cpu", "memory", "disk"] as const).map((resource) => {
        const share = usage[resource];
        const rounded = Math.round(Math.min(1, Math.max(0, share ?? 0)) * 100);
        return (
          <div key={resource} data-high={(share ?? 0) >= HIGH || undefined}>
            <span>{t(`monitors.usage.${resource}`)}</span> <b>{share == null ? "–" : `${rounded}%`}</b>
            <span className={style.meter} aria-hidden>
              <span style={{ width: `${rounded}%` }} />
            </span>
          </div>
        );
      })}
    </div>
  );
}

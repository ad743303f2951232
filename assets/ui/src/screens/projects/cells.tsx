/** The counts of a project, in its row and on its page. */
import { Text } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { ProjectHealth } from "../../api/types";
import { Bars } from "../../parts/Spark";
import style from "./Projects.module.css";
import { monitorCount } from "./words";

export function UpCount({ of: { targets } }: { of: ProjectHealth }) {
  const { t } = useTranslation();
  const total = monitorCount(targets);
  if (total === 0) return <span className={style.quiet}>{t("projects.none")}</span>;
  return (
    <span data-bad={targets.down > 0 || undefined} className={style.count}>
      {t("projects.up_of", { up: targets.up, total })}
    </span>
  );
}

/** Critical alerts first; zero counts are omitted. */
export function Firing({ of: { alerts } }: { of: ProjectHealth }) {
  const { t } = useTranslation();
  const lesser = alerts.warning + alerts.info + alerts.other;
  if (alerts.critical + lesser === 0) return <span className={style.quiet}>{0}</span>;
  return (
    <span className={style.firing}>
      {alerts.critical > 0 ? (
        <span className={style.count} data-bad>
          {t("projects.n_critical", { count: alerts.critical })}
        </span>
      ) : null}
      {lesser > 0 ? <span>{t("projects.n_lesser", { count: lesser })}</span> : null}
    </span>
  );
}

export function Trend({ of: { fired } }: { of: ProjectHealth }) {
  const { t } = useTranslation();
  const sum = fired.reduce((all, day) => all + day, 0);
  return (
    <span className={style.trend}>
      <Bars values={fired} label={t("projects.trend", { days: fired.join(", ") })} />
      <Text span size="sm" aria-hidden>
        {sum}
      </Text>
    </span>
  );
}

/** What is wrong in a project, each with a link to where it can be fixed. */
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import type { Outage } from "../../api/overview";
import type { ProjectHealth } from "../../api/types";
import cells from "../../parts/Table.module.css";
import style from "./Projects.module.css";
import { outageText } from "./words";

const SHOWN = 3;

export function DownMonitors({ project, outages }: { project: ProjectHealth; outages: Outage[] }) {
  const { t, i18n } = useTranslation();
  const shown = outages.slice(0, SHOWN);
  if (shown.length === 0) return null;
  const more = project.targets.down - shown.length;
  return (
    <>
      {shown.map((outage) => (
        <div key={outage.id} className={style.problem}>
          <Link to="/monitors/$id" params={{ id: outage.id }} className={cells.link}>
            {outage.title}
          </Link>{" "}
          {outageText(t, i18n.language, outage)}
        </div>
      ))}
      {more > 0 ? (
        <Link
          to="/projects/$id"
          params={{ id: project.project }}
          search={{ tab: "targets" }}
          className={style.problem}
        >
          {t("projects.n_more_down", { count: more })}
        </Link>
      ) : null}
    </>
  );
}

export function NotificationGaps({
  project: { project, untold, notifications, rules },
}: {
  project: ProjectHealth;
}) {
  const { t } = useTranslation();
  return (
    <>
      {untold ? (
        <Link
          to="/alerts/$fingerprint"
          params={{ fingerprint: untold.fingerprint }}
          className={style.problem}
        >
          {t("projects.gap.unnotified")}
        </Link>
      ) : null}
      {notifications.failed > 0 ? (
        <Link to="/notifications" search={{ project, state: "failed" }} className={style.problem}>
          {t("projects.gap.failed", { count: notifications.failed })}
        </Link>
      ) : null}
      {rules.untold > 0 ? (
        <Link to="/projects/$id" params={{ id: project }} search={{ tab: "rules" }} className={style.problem}>
          {t("projects.gap.unrouted", { count: rules.untold })}
        </Link>
      ) : null}
    </>
  );
}

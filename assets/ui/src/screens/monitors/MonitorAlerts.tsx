/** A monitor's alerts: those that are active, and those that ended. */

import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { alertHistory } from "../../api/rules";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { SeverityChip } from "../../parts/Chip";
import { Loading } from "../../parts/Loading";
import { TextLink } from "../../parts/links";
import { Stale } from "../../parts/Stale";
import { withSubject } from "../../parts/subjectOf";
import rows from "../home/Home.module.css";
import style from "./Monitors.module.css";

const SHOWN = 8;
/** The history is searched by words, which also finds `web-30` for `web-3`; those are dropped here. */
const SEARCHED = 200;

export function MonitorAlerts({ monitor }: { monitor: Monitor }) {
  const { alerts, labels } = monitor;
  const { t } = useTranslation();
  if (alerts.length === 0) return null;
  return (
    <Card title={t("nav.alerts")} flush>
      <ul className={rows.rows}>
        {alerts.map(({ fingerprint, name, severity, state, summary, starts_at }) => (
          <li key={fingerprint}>
            <Link to="/alerts/$fingerprint" params={{ fingerprint }} search={{}} className={rows.row}>
              <SeverityChip severity={severity} />
              <span className={rows.what}>{name}</span>
              <span className={rows.when}>
                {`${t(`alerts.state.${state}`)} · `}
                <Ago at={starts_at} />
              </span>
              <span className={rows.why}>{withSubject(summary ?? "", { monitor, labels })}</span>
            </Link>
          </li>
        ))}
      </ul>
    </Card>
  );
}

export function MonitorHistory({ monitor: { labels, project, source } }: { monitor: Monitor }) {
  const { t } = useTranslation();
  const query = useQuery(
    alertHistory({ state: "resolved", project: project || undefined, q: labels.instance, limit: SEARCHED }),
  );
  const ended = query.data?.items
    .filter(
      (alert) => alert.labels.instance === labels.instance && (alert.labels.job ?? labels.job) === labels.job,
    )
    .slice(0, SHOWN);
  return (
    <Card
      title={t("resource.history")}
      action={
        <TextLink size="sm" to="/system/history" search={{ kind: source.kind, name: source.name }}>
          {t("monitors.changes")}
        </TextLink>
      }
    >
      <Stale query={query} title={t("alerts.failed")} />
      {query.isPending ? <Loading rows={2} /> : null}
      {ended?.length === 0 ? <p className={style.quiet}>{t("monitors.no_history")}</p> : null}
      {ended?.map(({ id, fingerprint, alert, at }) => (
        <p key={id} className={style.ended}>
          <Link to="/alerts/$fingerprint" params={{ fingerprint }} search={{}}>
            {alert}
          </Link>
          <span className={style.quiet}>
            <Ago at={at} phrase={(time) => t("alerts.over_since", { time })} />
          </span>
        </p>
      ))}
    </Card>
  );
}

/** What somebody should look at: monitors that are down, alerts, faults of the cluster. */

import { IconAlertTriangleFilled, IconCircleCheck } from "@tabler/icons-react";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import type { Alerts, Fault } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { Chip, MonitorChip, SeverityChip } from "../../parts/Chip";
import { Coded } from "../../parts/Coded";
import { Empty } from "../../parts/Empty";
import { TextLink } from "../../parts/links";
import { ProjectTitle } from "../../parts/ProjectTitle";
import { severityOf } from "../../parts/severity";
import { subjectOf, withSubject } from "../../parts/subjectOf";
import style from "./Home.module.css";
import type { Mood } from "./summary";

interface AttentionProps {
  /** The mood shown above; both must agree. */
  mood: Mood;
  alerts: Alerts;
  monitors: Monitor[];
  faults: Fault[];
}

export function Attention({ mood, alerts, monitors, faults }: AttentionProps) {
  const { t } = useTranslation();
  const down = monitors.filter(({ state }) => state === "down");
  const unknown = monitors.filter(({ state }) => state === "unknown");
  // The row of a monitor that is down stands for its alerts.
  const covered = new Set(down.flatMap((monitor) => monitor.alerts.map(({ fingerprint }) => fingerprint)));
  const urgent = alerts.items.filter(
    ({ severity, fingerprint }) => severityOf(severity) !== "info" && !covered.has(fingerprint),
  );
  const past = (
    <TextLink to="/alerts/past" size="sm">
      {t("nav.past_alerts")}
    </TextLink>
  );
  if (urgent.length + down.length + unknown.length + faults.length === 0) {
    // The problem is described above and has no row of its own.
    return mood === "blind" ? null : (
      <Card title={t("home.attention.title")} action={past} flush>
        <Empty icon={IconCircleCheck} tone="green" title={t("home.attention.none")} />
      </Card>
    );
  }
  return (
    <Card title={t("home.attention.title")} action={past} flush>
      <ul className={style.rows}>
        {down.map((monitor) => (
          <MonitorRow key={monitor.id} monitor={monitor} />
        ))}
        {urgent.map((alert) => (
          <li key={alert.fingerprint}>
            <Link to="/alerts/$fingerprint" params={{ fingerprint: alert.fingerprint }} className={style.row}>
              <SeverityChip severity={alert.severity} />
              <span className={style.what}>{[alert.name, subjectOf(alert)].filter(Boolean).join(" · ")}</span>
              <span className={style.when}>
                <Ago at={alert.starts_at} />
              </span>
              <span className={style.why}>
                {alert.annotations.summary ? (
                  withSubject(alert.annotations.summary, alert)
                ) : (
                  <ProjectTitle name={alert.project} />
                )}
              </span>
            </Link>
          </li>
        ))}
        {unknown.map((monitor) => (
          <MonitorRow key={monitor.id} monitor={monitor} />
        ))}
        {faults.map((fault) => (
          <li key={`${fault.code} ${fault.object} ${fault.node}`}>
            <Link to="/system/cluster" className={style.row}>
              <Chip tone="warning" icon={IconAlertTriangleFilled} text={fault.code} />
              <span className={style.what}>{fault.object}</span>
              <span className={style.when}>
                <Ago at={fault.since} />
              </span>
              <span className={style.why}>
                <Coded said={fault} />
              </span>
            </Link>
          </li>
        ))}
      </ul>
    </Card>
  );
}

function MonitorRow({ monitor: { id, title, state, project, reason, n_behind } }: { monitor: Monitor }) {
  const { t } = useTranslation();
  return (
    <li>
      <Link to="/monitors/$id" params={{ id }} className={style.row}>
        <MonitorChip state={state} />
        <span className={style.what}>{title}</span>
        <span className={style.when}>
          <ProjectTitle name={project} />
        </span>
        <span className={style.why}>
          {n_behind > 0 ? `${reason} · ${t("monitor.n_behind", { count: n_behind })}` : reason}
        </span>
      </Link>
    </li>
  );
}

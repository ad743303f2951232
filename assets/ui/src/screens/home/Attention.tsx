/** What needs attention: monitors that are down or have no data, alerts, and faults of the cluster. */
import { Group, Text } from "@mantine/core";
import { IconAlertTriangleFilled } from "@tabler/icons-react";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import type { Outage } from "../../api/overview";
import type { Alert, Fault } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { Chip, MonitorChip } from "../../parts/Chip";
import { Coded } from "../../parts/Coded";
import { TextLink } from "../../parts/links";
import { ProjectTitle } from "../../parts/ProjectTitle";
import { severityOf } from "../../parts/severity";
import { outageText } from "../projects/words";
import style from "./Home.module.css";
import { AlertRow, Row } from "./rows";
import type { Mood } from "./summary";

/** The most rows of each kind. */
export const SHOWN = 6;

interface AttentionProps {
  /** That of the sentence above, which this must not contradict. */
  mood: Mood;
  outages: Outage[];
  alerts: Alert[];
  unknown: Monitor[];
  faults: Fault[];
}

export function Attention({ mood, outages, alerts, unknown, faults }: AttentionProps) {
  const { t, i18n } = useTranslation();
  // The row of a monitor that is down stands for its alerts, and for the monitors behind it.
  const down = outages.filter(({ behind }) => !behind);
  const covered = new Set(outages.flatMap((outage) => outage.alerts));
  const urgent = alerts.filter((it) => severityOf(it.severity) !== "info" && !covered.has(it.fingerprint));
  const monitorRow = ({ id, title, project }: Outage | Monitor, state: Monitor["state"], why: string) => (
    <Row
      key={`${state} ${id}`}
      to="/monitors/$id"
      params={{ id }}
      chip={<MonitorChip state={state} />}
      what={title}
      note={<ProjectTitle name={project} />}
      why={why}
    />
  );
  const rows = [
    ...down.slice(0, SHOWN).map((it) => monitorRow(it, "down", outageText(t, i18n.language, it))),
    ...urgent
      .slice(0, SHOWN)
      .map((it) => <AlertRow key={it.fingerprint} alert={it} project={<ProjectTitle name={it.project} />} />),
    ...unknown.filter(({ behind }) => !behind).map((it) => monitorRow(it, "unknown", it.reason)),
    ...faults.map((fault) => (
      <Row
        key={`${fault.code} ${fault.object} ${fault.node}`}
        to="/system/cluster"
        chip={<Chip tone="warning" icon={IconAlertTriangleFilled} text={fault.code} />}
        what={fault.object}
        note={<Ago at={fault.since} />}
        why={<Coded said={fault} />}
      />
    )),
  ];
  if (rows.length === 0 && ["blind", "bad", "attention"].includes(mood)) return null;
  const links = (
    <Group component="span" gap="md">
      {down.length > SHOWN ? (
        <TextLink to="/monitors" search={{ state: "down" }} size="sm">
          {t("projects.n_more_down", { count: down.length - SHOWN })}
        </TextLink>
      ) : null}
      <TextLink to={urgent.length > SHOWN ? "/alerts" : "/alerts/past"} size="sm">
        {t(urgent.length > SHOWN ? "projects.home.all_alerts" : "nav.past_alerts")}
      </TextLink>
    </Group>
  );
  return (
    <Card title={t("home.attention.title")} action={links} flush={rows.length > 0}>
      {rows.length > 0 ? (
        <ul className={style.rows}>{rows}</ul>
      ) : (
        <Text size="sm">{t("home.attention.none")}</Text>
      )}
    </Card>
  );
}

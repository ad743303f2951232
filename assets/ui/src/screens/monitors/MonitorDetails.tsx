/** The cards of a monitor's page that state facts: its availability, who is notified, and where it is declared. */

import { Group } from "@mantine/core";
import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { useMayChange, useMayEverywhere } from "../../app/session";
import { Card } from "../../parts/Card";
import { Facts } from "../../parts/Facts";
import { useKindWords } from "../../parts/kindWords";
import { LabelChips } from "../../parts/Labels";
import { ButtonLink, TextLink } from "../../parts/links";
import { ProjectTitle } from "../../parts/ProjectTitle";
import { NotifyMe } from "../first/NotifyMe";
import { percent } from "../projects/words";
import { AddAlerts } from "./AddAlerts";
import { DayBar } from "./DayBar";
import style from "./Monitors.module.css";
import { Notifies } from "./Notifies";
import { Usage } from "./Usage";

const sourcePages = { host: "/hosts/$name", target: "/targets/$name", exporter: "/exporters/$name" } as const;

export function Availability({ monitor: { availability, day } }: { monitor: Monitor }) {
  const { t, i18n } = useTranslation();
  const note =
    availability == null
      ? t("monitor.state.unknown")
      : t("monitors.availability_note", { share: percent(availability, i18n.language) });
  return (
    <Card title={t("monitors.availability")} note={note}>
      <DayBar day={day} large />
      <div className={style.axis} aria-hidden>
        <span>{t("monitors.day_start")}</span>
        <span>{t("monitors.day_end")}</span>
      </div>
    </Card>
  );
}

export function MonitorDetails({ monitor }: { monitor: Monitor }) {
  const { t } = useTranslation();
  const { called } = useKindWords();
  const { project, source, labels, usage, notifies, down_alerts, offered_pack } = monitor;
  const seesAll = useMayEverywhere("viewer");
  const mayRoute = useMayChange("policy");
  const mayWriteRules = useMayChange("rule-group");
  const routeNote = notifies.length > 0 ? "who_note" : "nobody_note";
  const declared = called(source.kind, source.name);
  const facts: [string, ReactNode][] = [
    ...(usage
      ? [[t("monitors.usage_title"), <Usage key="usage" usage={usage} />] as [string, ReactNode]]
      : []),
    [
      t("dimension.project"),
      project ? (
        <Link key="project" to="/projects/$id" params={{ id: project }} search={{}}>
          <ProjectTitle name={project} />
        </Link>
      ) : (
        t("form.none")
      ),
    ],
    [
      t("monitors.source"),
      source.kind !== "job" && (seesAll || source.kind === "target") ? (
        <Link key="source" to={sourcePages[source.kind]} params={{ name: source.name }} search={{}}>
          {declared}
        </Link>
      ) : (
        declared
      ),
    ],
    [
      t("alerts.labels"),
      <LabelChips key="labels" labels={labels} without={["project", "instance"]} most={20} />,
    ],
  ];
  return (
    <>
      <Card
        title={t("monitors.who")}
        action={
          mayRoute ? (
            <TextLink to="/routes" size="sm">
              {t("monitors.change_who")}
            </TextLink>
          ) : null
        }
      >
        <p className={style.sentence}>
          <Notifies monitor={monitor} />
        </p>
        {offered_pack ? (
          <AddAlerts pack={offered_pack} />
        ) : (
          <p className={style.quiet}>
            {t(`monitors.${down_alerts.length === 0 ? "no_alert_note" : routeNote}`)}
          </p>
        )}
        {/* Nothing above this card loads late, so these do not move under the pointer. */}
        <Group gap="xs" mt="sm" className={style.tools}>
          <NotifyMe place={{ job: labels.job, project: labels.project, instance: labels.instance }} />
          {mayWriteRules ? (
            <ButtonLink
              to="/rules/new"
              search={{ project: project || undefined }}
              size="xs"
              variant="default"
            >
              {t("monitors.new_rule")}
            </ButtonLink>
          ) : null}
        </Group>
      </Card>
      <Card title={t("monitors.details")}>
        <Facts facts={facts} />
      </Card>
    </>
  );
}

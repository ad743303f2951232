/** What a monitor checks and who owns it. */

import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { packs, serviceForm } from "../../api/packs";
import { known } from "../../app/i18n";
import { Card } from "../../parts/Card";
import { Facts } from "../../parts/Facts";
import { LabelChips } from "../../parts/Labels";
import { ProjectTitle } from "../../parts/ProjectTitle";
import { Usage } from "./Usage";

type Fact = [string, ReactNode];

export function MonitorDetails({ monitor, paused }: { monitor: Monitor; paused: boolean }) {
  const { t } = useTranslation();
  const { project, labels, usage } = monitor;
  const facts = useSettings(monitor, paused);
  if (usage) facts.push([t("monitors.usage_title"), <Usage key="usage" usage={usage} />]);
  if (project) {
    facts.push([
      t("dimension.project"),
      <Link key="project" to="/projects/$id" params={{ id: project }} search={{}}>
        <ProjectTitle name={project} />
      </Link>,
    ]);
  }
  facts.push([
    t("alerts.labels"),
    <LabelChips key="labels" labels={labels} without={["project", "instance"]} most={20} />,
  ]);
  return (
    <Card title={t("monitors.details")}>
      <Facts facts={facts} />
    </Card>
  );
}

/** The form's filled fields, except long texts and those shown elsewhere on the page. */
function useSettings({ pack, service, address }: Monitor, paused: boolean): Fact[] {
  const { t, i18n } = useTranslation();
  const enabled = Boolean(pack && service) && !paused;
  const all = useQuery({ ...packs(known(i18n.language)), enabled }).data;
  const form = useQuery({ ...serviceForm(pack ?? "", service ?? ""), enabled }).data;
  const fields = all?.find(({ name }) => name === pack)?.fields ?? [];
  return fields.flatMap(({ name, title, type }): Fact[] => {
    const text = [form?.values[name] ?? []].flat().join(", ");
    const isShown = text !== "" && text !== address && !["project", "lines", "headers"].includes(type);
    if (type === "flag") return text === "true" ? [[title, t("meanwhile.yes")]] : [];
    return isShown ? [[title, text]] : [];
  });
}

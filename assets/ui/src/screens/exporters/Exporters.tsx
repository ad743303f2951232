/** Exporters that people have put on hosts. */
import { useQuery } from "@tanstack/react-query";
import { Link, Outlet } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { type ExporterResource, exporterHealth } from "../../api/hosts";
import type { Health } from "../../api/types";
import { AddLink } from "../../parts/AddLink";
import { ObjectList, TitleCell } from "../../parts/ObjectList";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import cells from "../../parts/Table.module.css";
import { type Look, placesOf } from "./draft";
import { LookChip } from "./LookChip";

/** The worst first. */
const order: Look[] = ["failing", "waiting", "unscraped", "starting", "coming", "running"];

export function Exporters() {
  const { t } = useTranslation();
  const health = useQuery(exporterHealth());
  const healths = health.data;
  return (
    <Page
      title={t("exporters.title")}
      lead={t("exporters.lead")}
      actions={<AddLink kind="exporter" to="/exporters/new" text={t("exporters.install")} />}
    >
      <Stale query={health} title={t("health.failed")} />
      <ObjectList
        kind="exporter"
        label={t("exporters.title")}
        empty={{ title: t("exporters.none"), text: t("exporters.none_text") }}
        head={
          <tr>
            <th>{t("exporters.state")}</th>
            <th>{t("exporters.name")}</th>
            <th>{t("exporters.program")}</th>
            <th>{t("exporters.hosts")}</th>
            <th data-wide>{t("exporters.project")}</th>
          </tr>
        }
        row={(exporter) => <Row key={exporter.name} exporter={exporter} health={healths} />}
      />
      <Outlet />
    </Page>
  );
}

function Row({ exporter, health }: { exporter: ExporterResource; health: Map<string, Health> | undefined }) {
  const { t } = useTranslation();
  const { name, spec } = exporter;
  const looks = placesOf(exporter, health).map(({ look }) => look);
  const worst = order.find((status) => looks.includes(status));
  const running = looks.filter((status) => status === "running").length;
  return (
    <tr>
      <td>{worst ? <LookChip look={worst} /> : t("exporters.nowhere")}</td>
      <TitleCell object={exporter}>
        <Link to="/exporters/$name" params={{ name }} className={cells.link}>
          {spec.title || name}
        </Link>
      </TitleCell>
      <td>{spec.program}</td>
      <td>{t("exporters.running", { running, total: looks.length })}</td>
      <td data-wide data-quiet>
        {spec.project || "–"}
      </td>
    </tr>
  );
}

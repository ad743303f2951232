/** The report's row for each monitor, and its outages. */
import { Text } from "@mantine/core";
import { Link } from "@tanstack/react-router";
import type { TFunction } from "i18next";
import { useTranslation } from "react-i18next";
import type { Schemas } from "../../api/types";
import { Card } from "../../parts/Card";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";
import { shortSpan } from "../../parts/time";
import { CsvButton, NO_DATA, type ReportFile, Share, Span } from "./cells";
import { minutes, rounded } from "./rows";

/** The CSV has all rows. */
const SHOWN = 200;

interface TableProps {
  report: Schemas["Availability"];
  projectOf: (name: string) => string;
  file: ReportFile;
}

/** A row that is gone while its name goes on had another address or project. */
function formerName(t: TFunction, { monitors }: Schemas["Availability"], title: string): string {
  const goesOn = monitors.some((it) => !it.removed && it.title === title);
  return t(goesOn ? "report.earlier" : "report.removed", { title });
}

function MonitorName({
  report,
  id,
  title,
}: {
  report: Schemas["Availability"];
  id: string | null | undefined;
  title: string;
}) {
  const { t } = useTranslation();
  if (!id) return formerName(t, report, title);
  return (
    <Link to="/monitors/$id" params={{ id }} search={{}} className={cells.link}>
      {title}
    </Link>
  );
}

export function MonitorTable({ report, projectOf, file }: TableProps) {
  const { t } = useTranslation();
  const all = report.monitors.toSorted((a, b) => b.down_seconds - a.down_seconds);
  if (all.length === 0) return null;
  const [monitor, project, share, outages] = [
    t("report.monitor"),
    t("dimension.project"),
    t("report.availability"),
    t("report.outages"),
  ];
  const lines = () => [
    [
      monitor,
      project,
      share,
      t("report.minutes_down"),
      outages,
      t("report.minutes_observed"),
      t("report.minutes_maintenance"),
    ],
    ...all.map((it) => [
      it.removed ? formerName(t, report, it.title) : it.title,
      projectOf(it.project),
      rounded(it.availability),
      ...(it.availability == null ? ["", ""] : [minutes(it.down_seconds), it.n_outages]),
      minutes(it.observed_seconds),
      minutes(it.maintenance_seconds),
    ]),
  ];
  const head = (
    <tr>
      <th>{monitor}</th>
      <th data-wide>{project}</th>
      <th data-number>{share}</th>
      <th data-number>{t("report.downtime")}</th>
      <th data-number data-wide>
        {outages}
      </th>
      <th data-number data-wide>
        {t("report.observed")}
      </th>
    </tr>
  );
  const note = all.length > SHOWN ? t("list.more", { shown: SHOWN, total: all.length }) : undefined;
  return (
    <Card
      title={t("nav.monitors")}
      note={note}
      action={<CsvButton file={file} suffix="-monitors" lines={lines} />}
      flush
    >
      <Table label={t("nav.monitors")} head={head}>
        {all.slice(0, SHOWN).map((it) => (
          <tr key={`${it.id} ${it.project} ${it.removed}`}>
            <td data-break>
              <MonitorName report={report} id={it.removed ? null : it.id} title={it.title} />
            </td>
            <td data-wide>{projectOf(it.project)}</td>
            <td data-number>
              <Share value={it.availability} />
            </td>
            <td data-number data-nowrap>
              <Span seconds={it.down_seconds} />
            </td>
            <td data-number data-wide>
              {it.availability == null ? NO_DATA : it.n_outages}
            </td>
            <td data-number data-wide data-nowrap>
              <Span seconds={it.observed_seconds} />
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}

export function OutageTable({ report, projectOf, file }: TableProps) {
  const { outages, n_outages, monitors } = report;
  const { t, i18n } = useTranslation();
  const title = t("report.outages");
  if (outages.length === 0)
    return monitors.length === 0 ? null : (
      <Card title={title}>
        <Text size="sm" c="dimmed">
          {t(report.data_from ? "report.no_outages" : "report.no_data")}
        </Text>
      </Card>
    );
  const lines = () => [
    [
      t("report.monitor"),
      t("dimension.project"),
      t("report.began"),
      t("report.ended"),
      t("report.minutes_down"),
      t("report.parent"),
    ],
    ...outages.map((it) => [
      it.title,
      projectOf(it.project),
      it.from,
      it.to ?? "",
      minutes(it.down_seconds),
      it.parent ?? "",
    ]),
  ];
  const head = (
    <tr>
      <th>{t("report.monitor")}</th>
      <th data-wide>{t("dimension.project")}</th>
      <th>{t("report.when")}</th>
      <th data-number>{t("report.downtime")}</th>
    </tr>
  );
  const note = n_outages > SHOWN ? t("list.more", { shown: SHOWN, total: n_outages }) : undefined;
  return (
    <Card title={title} note={note} action={<CsvButton file={file} suffix="-outages" lines={lines} />} flush>
      <Table label={title} head={head}>
        {outages.slice(0, SHOWN).map(({ id, title, project, from, to, down_seconds, parent }) => {
          const when = shortSpan(
            { from: Date.parse(from) / 1000, to: Date.parse(to ?? from) / 1000 },
            i18n.language,
          );
          return (
            <tr key={`${id} ${title} ${project} ${from}`}>
              <td data-break>
                <MonitorName report={report} id={id} title={title} />
                {parent ? (
                  <span className={cells.sub} data-wrap>
                    {t("report.behind", { parent })}
                  </span>
                ) : null}
              </td>
              <td data-wide>{projectOf(project)}</td>
              <td>{to ? when : t("report.ongoing", { when })}</td>
              <td data-number data-nowrap>
                <Span seconds={down_seconds} />
              </td>
            </tr>
          );
        })}
      </Table>
    </Card>
  );
}

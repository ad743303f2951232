/** The report's tables of projects and of machines, each with its CSV. */
import { Fragment } from "react";
import { useTranslation } from "react-i18next";
import type { ProjectHealth, Schemas } from "../../api/types";
import { Card } from "../../parts/Card";
import { Table } from "../../parts/Table";
import style from "../home/Home.module.css";
import { CsvButton, NO_DATA, type ReportFile, Share, Span } from "./cells";
import { type Group, type Grouping, rounded, type Totals } from "./rows";

export function AvailabilityTable({ groups, by, file }: { groups: Group[]; by: Grouping; file: ReportFile }) {
  const { t } = useTranslation();
  const title = t("report.availability");
  if (groups.length === 0) return <Card title={title}>{t("report.empty")}</Card>;
  const lines = () => [
    [
      t(`dimension.${by}`),
      t("dimension.project"),
      t("report.monitors"),
      title,
      t("report.maintenance_seconds"),
    ],
    ...groups.flatMap((group) =>
      group.projects.map((it) => [
        group.title,
        it.title,
        it.monitors,
        rounded(it.availability),
        it.maintenanceSeconds,
      ]),
    ),
  ];
  const numbers = ({ monitors, availability, downSeconds, maintenanceSeconds }: Totals) => (
    <>
      <td data-number data-wide>
        {monitors}
      </td>
      <td data-number>
        <Share value={availability} />
      </td>
      <td data-number data-nowrap>
        <Span seconds={downSeconds} />
      </td>
      <td data-number data-wide>
        <Span seconds={maintenanceSeconds} />
      </td>
    </>
  );
  return (
    <Card
      title={title}
      note={t("report.availability_note")}
      action={<CsvButton file={file} lines={lines} />}
      flush
    >
      <Table
        label={title}
        head={
          <tr>
            <th>{t(`dimension.${by}`)}</th>
            <th data-number data-wide>
              {t("report.monitors")}
            </th>
            <th data-number>{title}</th>
            <th data-number>{t("report.downtime")}</th>
            <th data-number data-wide>
              {t("report.maintenance")}
            </th>
          </tr>
        }
      >
        {groups.map((group) => (
          <Fragment key={group.projects[0]?.name}>
            <tr className={style.department}>
              <td>
                {group.title || t(by === "owner" ? "projects.home.no_owner" : "projects.home.no_department")}
              </td>
              {numbers(group)}
            </tr>
            {group.projects.map((project) => (
              <tr key={project.name} className={style.of}>
                <td className={style.indented}>{project.title || t("report.no_project")}</td>
                {numbers(project)}
              </tr>
            ))}
          </Fragment>
        ))}
      </Table>
    </Card>
  );
}

const LOADS = ["cpu_average", "cpu_peak", "memory_average", "memory_peak", "disk_peak"] as const;

interface MachineTableProps {
  machines: Schemas["MachineLoad"][];
  projects: readonly ProjectHealth[];
  file: ReportFile;
}

export function MachineTable({ machines, projects, file }: MachineTableProps) {
  const { t, i18n } = useTranslation();
  if (machines.length === 0) return null;
  const titles = new Map(projects.map(({ project, title }) => [project, title]));
  const projectOf = ({ project }: { project: string }) => titles.get(project) || project;
  const share = new Intl.NumberFormat(i18n.language, { style: "percent" });
  const lines = () => [
    [t("report.machine"), t("dimension.project"), ...LOADS.map((load) => t(`report.load.${load}`))],
    ...machines.map((it) => [it.title, projectOf(it), ...LOADS.map((load) => rounded(it[load]))]),
  ];
  return (
    <Card
      title={t("report.machines")}
      action={<CsvButton file={file} suffix="-machines" lines={lines} />}
      flush
    >
      <Table
        label={t("report.machines")}
        head={
          <tr>
            <th>{t("report.machine")}</th>
            <th>{t("dimension.project")}</th>
            {LOADS.map((load) => (
              <th key={load} data-number>
                {t(`report.load.${load}`)}
              </th>
            ))}
          </tr>
        }
      >
        {machines.map((machine) => (
          <tr key={machine.id}>
            <td data-nowrap>{machine.title}</td>
            <td>{projectOf(machine)}</td>
            {LOADS.map((load) => {
              const value = machine[load];
              return (
                <td key={load} data-number>
                  {typeof value === "number" ? share.format(value) : NO_DATA}
                </td>
              );
            })}
          </tr>
        ))}
      </Table>
    </Card>
  );
}

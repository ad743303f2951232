/** The two tables of a report, each with its CSV. */
import { Button } from "@mantine/core";
import { Fragment } from "react";
import { useTranslation } from "react-i18next";
import type { ProjectHealth, Schemas } from "../../api/types";
import { Card } from "../../parts/Card";
import { csv } from "../../parts/csv";
import { download } from "../../parts/download";
import { duration } from "../../parts/number";
import { Table } from "../../parts/Table";
import style from "../home/Home.module.css";
import { percent } from "../projects/words";
import type { Group, Grouping, Totals } from "./rows";

const NO_DATA = "–";

function CsvButton({ file, lines }: { file: string; lines: () => (string | number)[][] }) {
  const { t } = useTranslation();
  const save = () => download(`${file}.csv`, csv(lines()), "text/csv;charset=utf-8");
  return (
    <Button variant="default" size="xs" className={style.unprinted} onClick={save}>
      {t("projects.home.csv")}
    </Button>
  );
}

export function AvailabilityTable({ groups, by, file }: { groups: Group[]; by: Grouping; file: string }) {
  const { t, i18n } = useTranslation();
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
        it.availability ?? "",
        it.maintenanceSeconds,
      ]),
    ),
  ];
  const numbers = ({ monitors, availability, maintenanceSeconds }: Totals) => (
    <>
      <td data-number>{monitors}</td>
      <td data-number>{availability === undefined ? NO_DATA : percent(availability, i18n.language)}</td>
      <td data-number>{maintenanceSeconds === 0 ? NO_DATA : duration(maintenanceSeconds, i18n.language)}</td>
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
            <th data-number>{t("report.monitors")}</th>
            <th data-number>{title}</th>
            <th data-number>{t("report.maintenance")}</th>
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
  file: string;
}

export function MachineTable({ machines, projects, file }: MachineTableProps) {
  const { t, i18n } = useTranslation();
  if (machines.length === 0) return null;
  const titles = new Map(projects.map(({ project, title }) => [project, title]));
  const projectOf = ({ project }: { project: string }) => titles.get(project) || project;
  const share = new Intl.NumberFormat(i18n.language, { style: "percent" });
  const lines = () => [
    [t("report.machine"), t("dimension.project"), ...LOADS.map((load) => t(`report.load.${load}`))],
    ...machines.map((it) => [it.name, projectOf(it), ...LOADS.map((load) => it[load] ?? "")]),
  ];
  return (
    <Card title={t("report.machines")} action={<CsvButton file={`${file}-machines`} lines={lines} />} flush>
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
            <td data-nowrap>{machine.name}</td>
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

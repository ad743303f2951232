/** One row for each project, under its department or owner if they are grouped. */
import { UnstyledButton } from "@mantine/core";
import { IconChevronDown, IconChevronRight } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type Outage, outages } from "../../api/overview";
import type { ProjectHealth } from "../../api/types";
import { useScope } from "../../app/useScope";
import { Pager } from "../../parts/Pager";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";
import { Firing, Trend, UpCount } from "./cells";
import { groupsOf, hasProblem, type ProjectGroup } from "./groups";
import { DownMonitors, NotificationGaps } from "./Problems";
import style from "./Projects.module.css";
import { StateChip } from "./StateChip";
import type { ProjectGrouping } from "./tabs";
import { nameOf, sentence } from "./words";

const PAGE_SIZE = 50;

interface ProjectTableProps {
  projects: ProjectHealth[];
  by: ProjectGrouping | undefined;
  page: number;
  go: (page: number) => void;
}

export function ProjectTable({ projects, by, page, go }: ProjectTableProps) {
  const { t } = useTranslation();
  const down = useQuery(outages(useScope())).data?.items ?? [];
  const [opened, setOpened] = useState(new Map<string, boolean>());
  const row = (project: ProjectHealth) => <ProjectRow key={project.project} project={project} down={down} />;
  const groupRows = (group: ProjectGroup) => {
    const isOpen = opened.get(group.name) ?? projects.length <= PAGE_SIZE;
    const title = group.title || t(by === "owner" ? "projects.home.no_owner" : "projects.home.no_department");
    const toggle = () => setOpened(new Map(opened).set(group.name, !isOpen));
    return [
      <GroupRow key={`group ${group.name}`} group={{ ...group, title }} isOpen={isOpen} toggle={toggle} />,
      // Folding never hides a problem.
      ...group.projects.filter((project) => isOpen || hasProblem(project)).map(row),
    ];
  };
  const rows = by ? groupsOf(projects, by).flatMap(groupRows) : projects.map(row);
  const shown = Math.min(page, Math.ceil(rows.length / PAGE_SIZE));
  const head = (
    <tr>
      <th>{t("projects.column.state")}</th>
      <th>{t("dimension.project")}</th>
      <th>{t("projects.column.problems")}</th>
      <th data-wide data-number>
        {t("projects.column.targets")}
      </th>
      <th data-wide>{t("projects.column.firing")}</th>
      <th data-wide>{t("projects.column.trend")}</th>
    </tr>
  );
  return (
    <div className={style.table}>
      <Table label={t("projects.title")} head={head}>
        {rows.slice((shown - 1) * PAGE_SIZE, shown * PAGE_SIZE)}
      </Table>
      <Pager page={shown} size={PAGE_SIZE} total={rows.length} go={go} />
    </div>
  );
}

function GroupRow({ group, isOpen, toggle }: { group: ProjectGroup; isOpen: boolean; toggle: () => void }) {
  const { t } = useTranslation();
  const Arrow = isOpen ? IconChevronDown : IconChevronRight;
  const [count, total] = [group.projects.filter(hasProblem).length, group.projects.length];
  return (
    <tr className={style.group}>
      <td>
        <StateChip state={group.state} />
      </td>
      <td colSpan={5}>
        <UnstyledButton className={style.fold} aria-expanded={isOpen} onClick={toggle}>
          <Arrow size={16} aria-hidden />
          {group.title}
        </UnstyledButton>{" "}
        <span className={style.quiet}>
          {count > 0
            ? t("projects.home.not_well", { count, total })
            : t("home.projects.count", { count: total })}
        </span>
      </td>
    </tr>
  );
}

function ProjectRow({ project, down }: { project: ProjectHealth; down: Outage[] }) {
  const { t, i18n } = useTranslation();
  const own = down.filter((outage) => outage.project === project.project);
  const owner = nameOf(project.owner) || nameOf(project.team) || t("projects.home.no_owner");
  return (
    <tr>
      <td>
        <StateChip state={project.state} />
      </td>
      <td data-break>
        <Link to="/projects/$id" params={{ id: project.project }} className={cells.link}>
          {project.title || project.project}
        </Link>
        <span className={cells.sub} data-wrap>
          {[nameOf(project.department), owner, project.environment].filter(Boolean).join(" · ")}
        </span>
      </td>
      <td data-break className={style.problems}>
        {own.length === 0 && project.state !== "ok" ? sentence(t, i18n.language, project) : null}
        <DownMonitors project={project} outages={own} />
        <NotificationGaps project={project} />
      </td>
      <td data-wide data-number>
        <UpCount of={project} />
      </td>
      <td data-wide>
        <Firing of={project} />
      </td>
      <td data-wide>
        <Trend of={project} />
      </td>
    </tr>
  );
}

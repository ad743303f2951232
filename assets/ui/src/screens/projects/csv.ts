/** The present state of projects, for a spreadsheet. */

import type { TFunction } from "i18next";
import type { ProjectHealth } from "../../api/types";
import { csv } from "../../parts/csv";
import { nameOf } from "./words";

export function reportOf(t: TFunction, projects: readonly ProjectHealth[]): string {
  const head = [
    t("dimension.department"),
    t("dimension.project"),
    t("projects.report.name"),
    t("dimension.owner"),
    t("projects.team"),
    t("dimension.environment"),
    t("projects.column.state"),
    t("health.up"),
    t("health.down"),
    t("health.unknown"),
    t("severity.critical"),
    t("severity.warning"),
    t("projects.report.other"),
    t("projects.report.untold_since"),
    t("projects.report.delivered"),
    t("projects.report.failed"),
    t("projects.report.fired"),
  ];
  const lines = projects.map((project) => [
    nameOf(project.department),
    project.title || project.project,
    project.project,
    nameOf(project.owner),
    nameOf(project.team),
    project.environment ?? "",
    t(`projects.state.${project.state}`),
    project.targets.up,
    project.targets.down,
    project.targets.unknown,
    project.alerts.critical,
    project.alerts.warning,
    project.alerts.info + project.alerts.other,
    project.untold?.since ?? "",
    project.notifications.delivered,
    project.notifications.failed,
    project.fired.reduce((all, day) => all + day, 0),
  ]);
  return csv([head, ...lines]);
}

/** The monitors of one project. */
import { IconActivityHeartbeat } from "@tabler/icons-react";
import { useTranslation } from "react-i18next";
import { monitors } from "../../api/monitors";
import type { ProjectHealth } from "../../api/types";
import { AddMonitorLink } from "../monitors/AddMonitorLink";
import { MonitorTable } from "../monitors/MonitorTable";
import { ListTab, SIZE } from "./ListTab";

export function MonitorsTab({ project }: { project: ProjectHealth }) {
  const { t } = useTranslation();
  const scope = { project: project.project };
  const page = (offset: number) => monitors(scope, { limit: SIZE, offset });
  return (
    <ListTab
      first={page(0)}
      failed={t("monitor.failed")}
      icon={IconActivityHeartbeat}
      none={t("projects.no_targets")}
      text={t("projects.steps.targets_text")}
      add={<AddMonitorLink project={project.project} />}
    >
      {(total, busy) => <MonitorTable page={page} size={SIZE} total={total} busy={busy} />}
    </ListTab>
  );
}

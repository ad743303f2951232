/** Actions for the selected monitors. It floats, so that no row moves under the pointer. */
import { Button } from "@mantine/core";
import { IconX } from "@tabler/icons-react";
import { useTranslation } from "react-i18next";
import { ProblemBox } from "../../parts/Problem";
import { ChangeMenu } from "./ChangeMenu";
import { MonitorActions } from "./MonitorActions";
import style from "./Monitors.module.css";
import { PauseButtons } from "./PauseButtons";
import type { MonitorSelection } from "./useMonitorSelection";

export function SelectionBar({ selection }: { selection: MonitorSelection }) {
  const { t } = useTranslation();
  const { monitors, clear, error } = selection;
  if (error) return <ProblemBox error={error} title={t("monitor.failed")} />;
  if (monitors.length === 0) return null;
  return (
    <section className={style.selection} aria-label={t("monitors.selection")}>
      <span role="status">{t("monitors.selected", { count: monitors.length })}</span>
      <div className={style.actions}>
        <PauseButtons monitors={monitors} size="xs" done={clear} />
        <ChangeMenu monitors={monitors} done={clear} />
        <MonitorActions monitors={monitors} size="xs" />
      </div>
      <Button size="xs" variant="default" leftSection={<IconX size={15} aria-hidden />} onClick={clear}>
        {t("alerts.unselect")}
      </Button>
    </section>
  );
}

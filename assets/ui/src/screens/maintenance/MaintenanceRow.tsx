import { Button } from "@mantine/core";
import { IconClock, IconTool } from "@tabler/icons-react";
import { lazy } from "react";
import { useTranslation } from "react-i18next";
import { endMaintenance, type ObservedMaintenance } from "../../api/maintenance";
import { useMayChangeThis } from "../../app/session";
import { Chip } from "../../parts/Chip";
import { nameList } from "../../parts/nameList";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";
import { DeleteButton, SuppressionRow } from "../silences/SuppressionRow";
import { EditButton } from "./EditButton";
import { windowText } from "./windowText";

export const LazyMaintenanceDialog = lazy(async () => ({
  default: (await import("./MaintenanceDialog")).MaintenanceDialog,
}));

export function MaintenanceRow({ maintenance }: { maintenance: ObservedMaintenance }) {
  const { t, i18n } = useTranslation();
  const { name, project, state, window, repetition, zone, monitors, behind, unmatched, outside_scope } =
    maintenance;
  const may = useMayChangeThis("maintenance", { project }) && !outside_scope;
  const { save, busy, error } = useSave();
  const names = nameList(monitors, i18n.language);
  // Without a title it goes by its monitors: its name may be generated.
  const title = maintenance.title === name ? names || name : maintenance.title;
  const isActive = state === "active";
  const when = window ? windowText(window, i18n.language, repetition ? zone : undefined) : "";
  const end = () => void save(t("maintenance.ended", { title }), () => endMaintenance(name));
  const actions = (
    <>
      {isActive ? (
        <Button size="compact-sm" variant="default" loading={busy} onClick={end}>
          {t("maintenance.end")}
        </Button>
      ) : null}
      <EditButton
        kind="maintenance"
        name={name}
        dialog={(stored, close) => (
          <LazyMaintenanceDialog monitors={monitors} stored={stored} onClose={close} />
        )}
      />
      <DeleteButton
        title={t("maintenance.delete")}
        words={[t("maintenance.delete_words", { title })]}
        documents={[{ kind: "maintenance", name, delete: true }]}
        said={t("maintenance.deleted", { title })}
      />
    </>
  );
  return (
    <SuppressionRow
      kind="maintenance"
      title={title}
      chip={
        <Chip
          tone={isActive ? "info" : "pending"}
          icon={isActive ? IconTool : IconClock}
          text={t(isActive ? "maintenance.active" : "maintenance.upcoming")}
        />
      }
      notes={[
        title !== names && names,
        outside_scope
          ? t("maintenance.outside_scope")
          : behind > 0 && t("maintenance.behind", { count: behind }),
        unmatched.length > 0 && t("maintenance.unmatched", { names: unmatched.join(", ") }),
      ]}
      actions={may && actions}
    >
      <span>
        {repetition
          ? t(repetition === "weekly" ? "maintenance.weekly" : "maintenance.monthly", { when, zone })
          : when}
      </span>
      {error ? <ProblemBox error={error} title={t("maintenance.failed")} /> : null}
    </SuppressionRow>
  );
}

/** Starts or schedules maintenance for the selected monitors. */
import { List, Stack, Text, TextInput } from "@mantine/core";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { create } from "../../api/changes";
import { Problem } from "../../api/http";
import { type MaintenanceSpec, maintenancePreview, type SelectedMonitor } from "../../api/maintenance";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { nameList } from "../../parts/nameList";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";
import { ownZone, zones } from "../../parts/zones";
import { ScheduleFields } from "./ScheduleFields";
import { defaultSchedule, fieldOf, specOf } from "./schedule";
import { windowText } from "./windowText";

interface MaintenanceDialogProps {
  monitors: readonly SelectedMonitor[];
  onClose: () => void;
}

export function MaintenanceDialog({ monitors, onClose }: MaintenanceDialogProps) {
  const { t, i18n } = useTranslation();
  const queries = useQueryClient();
  const [opened] = useState(() => new Date());
  const [schedule, setSchedule] = useState(() => defaultSchedule(opened, ownZone()));
  const [title, setTitle] = useState("");
  const { save, busy, error } = useSave();
  const ids = monitors.map(({ id }) => id);
  const draft = specOf(schedule, ids, opened);
  const preview = useQuery(maintenancePreview(draft));
  const isNow = schedule.mode === "now";

  const submit = (event: FormEvent) => {
    event.preventDefault();
    const message = t(isNow ? "maintenance.started" : "maintenance.scheduled", { count: ids.length });
    const write = async () => {
      const { project } = await queries.ensureQueryData(maintenancePreview(draft));
      const spec = { ...specOf(schedule, ids, new Date()), project, title: title.trim() || undefined };
      const name = `maintenance-${Date.now().toString(36)}`;
      return create("maintenances", { kind: "maintenance", name, spec });
    };
    void save(message, write, onClose);
  };
  return (
    <Dialog opened title={t("maintenance.title")} close={onClose} size={480}>
      <form onSubmit={submit}>
        <Stack gap="sm">
          <Text size="sm">{t("maintenance.lead", { names: nameList(monitors, i18n.language) })}</Text>
          <ScheduleFields schedule={schedule} set={(part) => setSchedule({ ...schedule, ...part })} />
          <TextInput
            label={t("maintenance.reason")}
            value={title}
            onChange={({ currentTarget }) => setTitle(currentTarget.value)}
          />
          <Preview spec={draft} />
          {error ? <ProblemBox error={error} title={t("maintenance.failed")} /> : null}
          <FormButtons cancel={onClose} loading={busy} disabled={preview.data?.windows.length === 0}>
            {t(isNow ? "maintenance.start" : "maintenance.schedule")}
          </FormButtons>
        </Stack>
      </form>
    </Dialog>
  );
}

/** The next windows as the server computes them, or what keeps it from doing so. */
function Preview({ spec }: { spec: MaintenanceSpec }) {
  const { t, i18n } = useTranslation();
  const { data, error } = useQuery(maintenancePreview(spec));
  const field = error instanceof Problem ? fieldOf(error.errors[0]?.path ?? "") : undefined;
  if (field !== undefined || data?.windows.length === 0) {
    return (
      <Text size="sm" c="var(--mantine-color-error)" role="alert">
        {t(`maintenance.invalid.${field ?? "past"}`)}
      </Text>
    );
  }
  if (error) return <ProblemBox error={error} title={t("maintenance.preview_failed")} />;
  if (data === undefined) return null;
  // The previous windows stay on screen while a zone is being typed.
  const zone = zones().find((each) => each === spec.zone);
  const more = data.covered - spec.monitors.length;
  return (
    <div aria-live="polite">
      <Text size="sm" fw={600}>
        {t("maintenance.windows", { zone: zone ?? ownZone() })}
      </Text>
      <List size="sm" listStyleType="none">
        {data.windows.map((window) => (
          <List.Item key={window.from}>{windowText(window, i18n.language, zone)}</List.Item>
        ))}
      </List>
      {more > 0 ? (
        <Text size="xs" c="dimmed" mt={4}>
          {t("maintenance.also", { count: more })}
        </Text>
      ) : null}
    </div>
  );
}

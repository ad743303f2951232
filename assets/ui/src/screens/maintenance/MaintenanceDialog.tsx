/** Starts or schedules maintenance for the selected monitors, or changes one. */

import { List, Stack, Text, TextInput } from "@mantine/core";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { create, replace } from "../../api/changes";
import { Problem } from "../../api/http";
import { type MaintenanceSpec, maintenancePreview } from "../../api/maintenance";
import type { Objects } from "../../api/objects";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { nameList } from "../../parts/nameList";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";
import { ownZone, zones } from "../../parts/zones";
import { MonitorsField, type NamedMonitor, named } from "../monitors/MonitorsField";
import { ScheduleFields } from "./ScheduleFields";
import { defaultSchedule, editedSpec, fieldOf, scheduleOf, specOf } from "./schedule";
import { windowText } from "./windowText";

interface MaintenanceDialogProps {
  monitors: readonly NamedMonitor[];
  /** None for a new one. */
  stored?: Objects["maintenance"];
  onClose: () => void;
}

export function MaintenanceDialog({ monitors: given, stored, onClose }: MaintenanceDialogProps) {
  const { t, i18n } = useTranslation();
  const queries = useQueryClient();
  const [opened] = useState(() => new Date());
  const [schedule, setSchedule] = useState(() =>
    stored ? scheduleOf(stored.spec, opened) : defaultSchedule(opened, ownZone()),
  );
  const [monitors, setMonitors] = useState(stored ? named(stored.spec.monitors, given) : given);
  const [title, setTitle] = useState(stored?.spec.title ?? "");
  const { save, busy, error } = useSave();
  const ids = monitors.map(({ id }) => id);
  const specAt = (now: Date) =>
    stored ? { ...editedSpec(stored.spec, schedule, now), monitors: ids } : specOf(schedule, ids, now);
  const draft = specAt(opened);
  const preview = useQuery({ ...maintenancePreview(draft), enabled: ids.length > 0 });
  const isNow = schedule.mode === "now";

  const submit = (event: FormEvent) => {
    event.preventDefault();
    const spec = { ...specAt(new Date()), title: title.trim() || undefined };
    const write = async () => {
      if (stored) {
        const { kind, name, labels, revision } = stored;
        return replace("maintenances", { kind, name, labels, spec }, revision);
      }
      const { project } = await queries.ensureQueryData(maintenancePreview(draft));
      const name = `maintenance-${Date.now().toString(36)}`;
      return create("maintenances", { kind: "maintenance", name, spec: { ...spec, project } });
    };
    const outcome = isNow ? "started" : "scheduled";
    const message = stored ? t("maintenance.changed") : t(`maintenance.${outcome}`, { count: ids.length });
    void save(message, write, onClose);
  };
  return (
    <Dialog opened title={t("maintenance.title")} close={onClose} size={480}>
      <form onSubmit={submit}>
        <Stack gap="sm">
          {stored || given.length === 0 ? (
            <MonitorsField project={stored?.spec.project} value={monitors} change={setMonitors} />
          ) : (
            <Text size="sm">{t("maintenance.lead", { names: nameList(monitors, i18n.language) })}</Text>
          )}
          <ScheduleFields schedule={schedule} set={(part) => setSchedule({ ...schedule, ...part })} />
          <TextInput
            label={t("maintenance.reason")}
            value={title}
            onChange={({ currentTarget }) => setTitle(currentTarget.value)}
          />
          {ids.length > 0 ? <Preview spec={draft} /> : null}
          {stored?.spec.repeat ? (
            <Text size="xs" c="dimmed">
              {t("maintenance.past_windows")}
            </Text>
          ) : null}
          {error ? <ProblemBox error={error} title={t("maintenance.failed")} /> : null}
          <FormButtons
            cancel={onClose}
            loading={busy}
            disabled={ids.length === 0 || preview.data?.windows.length === 0}
          >
            {stored ? undefined : t(isNow ? "maintenance.start" : "maintenance.schedule")}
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
  const more = data.covered - data.behind - spec.monitors.length;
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
      {data.behind > 0 ? (
        <Text size="sm" mt={4}>
          {t("maintenance.behind", { count: data.behind })}
        </Text>
      ) : null}
    </div>
  );
}

/** Maintenance that is open or to come: all of it, or that of one monitor. */
import { Button, Group, Stack, Text } from "@mantine/core";
import { IconClock, IconTool } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { lazy, useState } from "react";
import { useTranslation } from "react-i18next";
import { endMaintenance, maintenances, type ObservedMaintenance } from "../../api/maintenance";
import { useMayChangeThis } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Card } from "../../parts/Card";
import { Chip } from "../../parts/Chip";
import { Loading } from "../../parts/Loading";
import { nameList } from "../../parts/nameList";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { useSave } from "../../parts/useSave";
import { EditButton } from "./EditButton";
import { windowText } from "./windowText";

const MaintenanceDialog = lazy(async () => ({
  default: (await import("./MaintenanceDialog")).MaintenanceDialog,
}));

export function MaintenanceList({ monitor }: { monitor?: { id: string } }) {
  const { t } = useTranslation();
  const query = useQuery(maintenances(monitor?.id));
  const items = query.data?.items;
  if (monitor && !items?.length && !query.error) return null;
  return (
    <Card title={t("maintenance.title")}>
      <Stack gap="sm">
        <Stale query={query} title={t("list.failed")} />
        {query.isPending ? <Loading rows={1} /> : null}
        {items?.length === 0 ? (
          <Text size="sm" c="dimmed">
            {t("maintenance.none")}
          </Text>
        ) : null}
        {items?.map((item, position) => (
          <Item key={item.name || position} maintenance={item} />
        ))}
      </Stack>
    </Card>
  );
}

function Item({ maintenance }: { maintenance: ObservedMaintenance }) {
  const { t, i18n } = useTranslation();
  const { name, project, state, window, repetition, zone, monitors, behind, unmatched, outside_scope } =
    maintenance;
  const may = useMayChangeThis("maintenance", { project }) && !outside_scope;
  const { save, busy, error } = useSave();
  const [deleting, setDeleting] = useState(false);
  const names = nameList(monitors, i18n.language);
  // Without a title it goes by its monitors: its name may be generated.
  const title = maintenance.title === name ? names || name : maintenance.title;
  const isActive = state === "active";
  const when = window ? windowText(window, i18n.language, repetition ? zone : undefined) : "";
  return (
    <Group justify="space-between" align="flex-start" gap="xs" role="group" aria-label={title}>
      <Stack gap={2} miw={0} flex="1 1 220px">
        <Group gap="xs">
          <Text fw={600} size="sm" miw={0} style={{ overflowWrap: "anywhere" }}>
            {title}
          </Text>
          <Chip
            tone={isActive ? "info" : "muted"}
            icon={isActive ? IconTool : IconClock}
            text={t(isActive ? "maintenance.active" : "maintenance.upcoming")}
          />
        </Group>
        <Text size="sm">
          {repetition
            ? t(repetition === "weekly" ? "maintenance.weekly" : "maintenance.monthly", { when, zone })
            : when}
        </Text>
        {title === names ? null : (
          <Text size="xs" c="dimmed">
            {names}
          </Text>
        )}
        {behind > 0 || outside_scope ? (
          <Text size="xs" c="dimmed">
            {outside_scope ? t("maintenance.outside_scope") : t("maintenance.behind", { count: behind })}
          </Text>
        ) : null}
        {unmatched.length > 0 ? (
          <Text size="xs" c="dimmed">
            {t("maintenance.unmatched", { names: unmatched.join(", ") })}
          </Text>
        ) : null}
        {error ? <ProblemBox error={error} title={t("maintenance.failed")} /> : null}
      </Stack>
      {may ? (
        <Group gap="xs">
          {isActive ? (
            <Button
              size="compact-sm"
              variant="default"
              loading={busy}
              onClick={() => void save(t("maintenance.ended", { title }), () => endMaintenance(name))}
            >
              {t("maintenance.end")}
            </Button>
          ) : null}
          <EditButton
            kind="maintenance"
            name={name}
            dialog={(stored, close) => (
              <MaintenanceDialog monitors={monitors} stored={stored} onClose={close} />
            )}
          />
          <Button size="compact-sm" variant="default" onClick={() => setDeleting(true)}>
            {t("action.delete")}
          </Button>
        </Group>
      ) : null}
      {deleting ? (
        <ApplyDialog
          title={t("maintenance.delete")}
          words={[t("maintenance.delete_words", { title })]}
          documents={[{ kind: "maintenance", name, delete: true }]}
          said={t("maintenance.deleted", { title })}
          close={() => setDeleting(false)}
          done={() => setDeleting(false)}
        />
      ) : null}
    </Group>
  );
}

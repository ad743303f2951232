/** Lists all dependencies, or those of one monitor. */
import { Button, Group, Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { lazy, useState } from "react";
import { useTranslation } from "react-i18next";
import { dependencies, type ObservedDependency } from "../../api/maintenance";
import { useMayChangeThis } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Card } from "../../parts/Card";
import { Loading } from "../../parts/Loading";
import { nameList } from "../../parts/nameList";
import { Stale } from "../../parts/Stale";
import { EditButton } from "../maintenance/EditButton";

const DependencyDialog = lazy(async () => ({
  default: (await import("./DependencyDialog")).DependencyDialog,
}));

export function DependencyList({ monitor }: { monitor?: { id: string } }) {
  const { t } = useTranslation();
  const query = useQuery(dependencies(monitor?.id));
  const items = query.data?.items;
  if (monitor && !items?.length && !query.error) return null;
  return (
    <Card title={t("dependencies.title")}>
      <Stack gap="sm">
        <Stale query={query} title={t("list.failed")} />
        {query.isPending ? <Loading rows={1} /> : null}
        {items?.length === 0 ? (
          <Text size="sm" c="dimmed">
            {t("dependencies.none")}
          </Text>
        ) : null}
        {items?.map((item, position) => (
          <Item key={item.name || position} dependency={item} />
        ))}
      </Stack>
    </Card>
  );
}

function Item({
  dependency: { name, project, parent, monitors, unmatched, outside_scope },
}: {
  dependency: ObservedDependency;
}) {
  const { t, i18n } = useTranslation();
  const may = useMayChangeThis("dependency", { project }) && !outside_scope;
  const [deleting, setDeleting] = useState(false);
  const title = parent
    ? t("dependencies.behind", { parent: parent.title })
    : t(outside_scope ? "dependencies.behind_other_project" : "dependencies.no_parent");
  const names = nameList(monitors, i18n.language) || (outside_scope ? t("dependencies.other_projects") : "");
  return (
    <Group justify="space-between" align="flex-start" gap="xs" role="group" aria-label={title}>
      <Stack gap={2} miw={0} flex="1 1 220px">
        <Text fw={600} size="sm">
          {title}
        </Text>
        <Text size="sm">{names}</Text>
        {unmatched.length > 0 ? (
          <Text size="xs" c="dimmed">
            {t("dependencies.unmatched", { names: unmatched.join(", ") })}
          </Text>
        ) : null}
      </Stack>
      {may ? (
        <Group gap="xs">
          <EditButton
            kind="dependency"
            name={name}
            dialog={(object, close) => (
              <DependencyDialog stored={{ object, parent, monitors }} onClose={close} />
            )}
          />
          <Button size="compact-sm" variant="default" onClick={() => setDeleting(true)}>
            {t("action.delete")}
          </Button>
        </Group>
      ) : null}
      {deleting ? (
        <ApplyDialog
          title={t("dependencies.delete")}
          words={[t("dependencies.delete_words", { names })]}
          documents={[{ kind: "dependency", name, delete: true }]}
          said={t("dependencies.deleted")}
          close={() => setDeleting(false)}
          done={() => setDeleting(false)}
        />
      ) : null}
    </Group>
  );
}

/** How old the last backup is, and the ways to make one. */
import { Button, Group, Stack, Text } from "@mantine/core";
import { IconAlertTriangle, IconCircleCheck } from "@tabler/icons-react";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { backUpNow, backups, type Backups as Schedule } from "../../api/backups";
import { useMayEverywhere } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { Chip } from "../../parts/Chip";
import { binaryBytes } from "../../parts/number";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { Until } from "../../parts/Until";
import { BackupDownload } from "./BackupDownload";
import { BackupSchedule } from "./BackupSchedule";

export function Backups() {
  const { t } = useTranslation();
  const may = useMayEverywhere("admin");
  const query = useQuery(backups());
  const queries = useQueryClient();
  const [dialog, setDialog] = useState<"schedule" | "download">();
  const now = useMutation({
    mutationFn: backUpNow,
    onSettled: () => queries.invalidateQueries({ queryKey: ["backups"] }),
  });
  const place = query.data?.place;
  const close = () => setDialog(undefined);
  return (
    <Card
      title={t("cluster.backups.title")}
      note={place === "nodes" ? t("cluster.backups.on_nodes") : place}
      action={
        may && query.data ? (
          <Group gap="xs">
            {place ? (
              <Button size="xs" variant="default" loading={now.isPending} onClick={() => now.mutate()}>
                {t("cluster.backups.now")}
              </Button>
            ) : null}
            <Button size="xs" variant="default" onClick={() => setDialog("download")}>
              {t("cluster.backups.download")}
            </Button>
            <Button size="xs" variant={place ? "default" : "filled"} onClick={() => setDialog("schedule")}>
              {t(place ? "cluster.backups.change" : "cluster.backups.set_up")}
            </Button>
          </Group>
        ) : null
      }
    >
      <Stale query={query} title={t("cluster.backups.failed")} />
      {now.error && !query.data?.failure ? <ProblemBox error={now.error} /> : null}
      {query.data ? <State schedule={query.data} /> : null}
      {dialog === "schedule" ? <BackupSchedule close={close} /> : null}
      {dialog === "download" ? <BackupDownload close={close} /> : null}
    </Card>
  );
}

function State({ schedule: { place, next, failure, items } }: { schedule: Schedule }) {
  const { t } = useTranslation();
  if (!place) return <Text size="sm">{t("cluster.backups.none")}</Text>;
  const [last] = items;
  return (
    <Stack gap="xs" role="status">
      {failure ? (
        <Group gap="xs">
          <Chip tone="critical" icon={IconAlertTriangle} text={t("cluster.backups.attempt_failed")} />
          <Text size="sm">{failure}</Text>
        </Group>
      ) : null}
      {last ? (
        <Group gap="xs">
          <Chip tone={failure ? "muted" : "ok"} icon={IconCircleCheck} text={t("cluster.backups.last")} />
          <Text size="sm">
            <Ago at={last.at} />
            {[
              "",
              binaryBytes(last.bytes),
              ...(last.nodes.length > 0 ? [last.nodes.join(", ")] : []),
              t("cluster.backups.kept", { n: items.length }),
            ].join(" · ")}
          </Text>
        </Group>
      ) : failure ? null : (
        <Text size="sm">{t("cluster.backups.first")}</Text>
      )}
      {next && last ? (
        <Text size="sm" c="dimmed">
          {t("cluster.backups.next")} <Until at={next} />
        </Text>
      ) : null}
    </Stack>
  );
}

/** Programs on their way from their projects, and optional ones that the cluster could download. */
import { Button, Group, Progress, Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { objects } from "../../api/objects";
import type { Status } from "../../api/types";
import { useMayEverywhere } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Card } from "../../parts/Card";
import { binaryBytes } from "../../parts/number";
import { settingsWith } from "../first/settings";

export function Downloads({ status: { downloads = [] } }: { status: Status }) {
  const { t } = useTranslation();
  if (downloads.length === 0) return null;
  return (
    <Card title={t("cluster.downloads.title")}>
      <Stack gap="sm">
        {downloads.map(({ name, version, arch, bytes, total_bytes: total }) => (
          <div key={`${name} ${version} ${arch}`}>
            <Group justify="space-between">
              <Text size="sm">{`${name} ${version}`}</Text>
              <Text size="sm" c="dimmed">
                {[bytes, ...(total ? [total] : [])].map((size) => binaryBytes(size)).join(" / ")}
              </Text>
            </Group>
            <Progress value={total ? (100 * bytes) / total : 0} aria-label={name} />
          </div>
        ))}
      </Stack>
    </Card>
  );
}

export function OptionalPrograms({ status: { offered = [] } }: { status: Status }) {
  const { t } = useTranslation();
  const isShown = useMayEverywhere("admin") && offered.length > 0;
  const { data } = useQuery({ ...objects("settings"), enabled: isShown });
  const [chosen, choose] = useState<string>();
  if (!isShown || !data) return null;
  const [settings] = data.items;
  const bundles = settings?.spec.bundles;
  const title = (name: string) => name.charAt(0).toUpperCase() + name.slice(1);
  return (
    <Card
      title={t("cluster.downloads.optional")}
      action={
        <Group gap="xs">
          {offered.map((name) => (
            <Button key={name} size="xs" variant="default" onClick={() => choose(name)}>
              {t("cluster.downloads.add", { name: title(name) })}
            </Button>
          ))}
        </Group>
      }
    >
      <Text size="sm">{t("cluster.downloads.optional_lead")}</Text>
      {chosen ? (
        <ApplyDialog
          confirm
          title={t("cluster.downloads.add", { name: title(chosen) })}
          documents={[
            settingsWith(settings, {
              bundles: { ...bundles, download: [...(bundles?.download ?? []), chosen] },
            }),
          ]}
          said={t("cluster.downloads.added", { name: title(chosen) })}
          close={() => choose(undefined)}
          done={() => choose(undefined)}
        />
      ) : null}
    </Card>
  );
}

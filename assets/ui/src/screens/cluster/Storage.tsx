/** Whether metrics are kept for years; a page of its own says how. */
import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { longTerm } from "../../api/longTerm";
import { useMayEverywhere } from "../../app/session";
import { Card } from "../../parts/Card";
import { ButtonLink } from "../../parts/links";
import { Stale } from "../../parts/Stale";
import { StorageChip } from "./StorageChip";
import { worst } from "./storageWord";

export function Storage() {
  const { t } = useTranslation();
  const sees = useMayEverywhere("viewer");
  const may = useMayEverywhere("admin");
  const query = useQuery({ ...longTerm(), enabled: sees });
  const { data } = query;
  // Hide the unconfigured state from users who cannot configure it.
  if (!sees || (data ? !data.type && !may : !query.error)) return null;
  return (
    <Card
      title={t("cluster.storage.title")}
      note={data ? data.place || t("cluster.storage.none") : null}
      action={
        <ButtonLink to="/system/storage" search={true} variant="default" size="xs">
          {t(data && !data.type ? "cluster.storage.set_up" : "cluster.storage.details")}
        </ButtonLink>
      }
    >
      <Stale query={query} title={t("cluster.storage.failed")} />
      {data?.type ? <StorageChip word={worst(data)} /> : null}
      {data && !data.type ? <Text size="sm">{t("cluster.storage.lead")}</Text> : null}
    </Card>
  );
}

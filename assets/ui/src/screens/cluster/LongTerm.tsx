/** Where metrics are kept for years: what was uploaded, who reads it, and whether it is kept in order. */
import { Button, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { longTerm } from "../../api/longTerm";
import type { StorageState } from "../../api/types";
import { texts } from "../../app/i18n";
import { useMayEverywhere } from "../../app/session";
import { Card } from "../../parts/Card";
import { Loading } from "../../parts/Loading";
import { ButtonLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import { BlockTimes } from "./BlockTimes";
import style from "./Cluster.module.css";
import { OtherBlocks } from "./OtherBlocks";
import { StoragePrograms } from "./StoragePrograms";
import { worst } from "./storageWord";
import { TryStorage } from "./TryStorage";

const StorageForm = lazy(async () => {
  const [module] = await Promise.all([import("./StorageForm"), texts("channels")]);
  return module;
});

export function LongTerm() {
  const { t } = useTranslation();
  const may = useMayEverywhere("admin");
  const query = useQuery(longTerm());
  const [dialogOpen, setDialogOpen] = useState(false);
  const { data } = query;
  return (
    <Page
      title={t("cluster.storage.title")}
      lead={t("cluster.storage.lead")}
      actions={
        <>
          <ButtonLink to="/system/cluster" search={true} variant="default" size="sm">
            {t("nav.cluster")}
          </ButtonLink>
          {may && data ? (
            <Button size="sm" variant="default" onClick={() => setDialogOpen(true)}>
              {t(data.type ? "cluster.storage.change" : "cluster.storage.set_up")}
            </Button>
          ) : null}
        </>
      }
    >
      <Stale query={query} title={t("cluster.storage.failed")} />
      {data === undefined ? (
        query.error ? null : (
          <Card>
            <Loading rows={5} />
          </Card>
        )
      ) : data.type ? (
        <Place state={data} may={may} />
      ) : (
        <Card>
          <Text size="sm">{t("cluster.storage.unset")}</Text>
        </Card>
      )}
      {dialogOpen ? (
        <Suspense>
          <StorageForm close={() => setDialogOpen(false)} />
        </Suspense>
      ) : null}
    </Page>
  );
}

function Place({ state, may }: { state: StorageState; may: boolean }) {
  const { t } = useTranslation();
  const isIdle = worst(state) === "idle";
  return (
    <Card title={state.place} flush>
      {isIdle ? (
        <Text size="sm" px="md" py="sm">
          {t("cluster.storage.no_thanos")}
        </Text>
      ) : null}
      {isIdle && state.nodes.length === 0 ? null : <StoragePrograms state={state} />}
      {state.blocks ? <BlockTimes blocks={state.blocks} /> : null}
      <OtherBlocks state={state} />
      {state.compact || isIdle ? null : (
        <Text size="sm" px="md" py="sm">
          {t("cluster.storage.nobody")}
        </Text>
      )}
      {may ? (
        <div className={style.head}>
          <TryStorage />
        </div>
      ) : null}
    </Card>
  );
}

/** How far the cluster has grown: what runs now, and the way on and back. */
import { Button } from "@mantine/core";
import { IconMapPin } from "@tabler/icons-react";
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { status } from "../../api/queries";
import { shards, topology } from "../../api/topology";
import type { TopologyStage } from "../../api/types";
import { useMayEverywhere } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Card } from "../../parts/Card";
import { Chip } from "../../parts/Chip";
import { Loading } from "../../parts/Loading";
import { ButtonLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import { Picture } from "./Picture";
import style from "./Topology.module.css";

export function Topology() {
  const { t } = useTranslation();
  const query = useQuery(topology());
  const running = useQuery(status());
  const load = useQuery(shards());
  return (
    <Page
      title={t("topology.title")}
      lead={t("topology.lead")}
      actions={
        <ButtonLink to="/system/cluster" search={true} variant="default" size="sm">
          {t("nav.cluster")}
        </ButtonLink>
      }
    >
      <Stale query={query.error ? query : running} title={t("topology.failed")} />
      {query.data && running.data ? (
        <>
          <Card title={t("topology.now")}>
            {query.data.flows.length === 0 ? (
              <p>{t("topology.nothing")}</p>
            ) : (
              <Picture flows={query.data.flows} status={running.data} shards={load.data?.items ?? []} />
            )}
          </Card>
          <Card title={t("topology.road")}>
            <ol className={style.stages}>
              {query.data.stages.map((stage) => (
                <Stage key={stage.topology} stage={stage} here={stage.topology === query.data.here} />
              ))}
            </ol>
          </Card>
        </>
      ) : query.error || running.error ? null : (
        <Card>
          <Loading rows={8} />
        </Card>
      )}
    </Page>
  );
}

function Stage({ stage, here }: { stage: TopologyStage; here: boolean }) {
  const { t } = useTranslation();
  const may = useMayEverywhere("admin");
  const queries = useQueryClient();
  const [dialogOpen, setDialogOpen] = useState(false);
  const { needs, change } = stage;
  const name = t(`topology.stage.name.${stage.topology}`);
  return (
    <li className={style.stage} aria-current={here ? "step" : undefined}>
      <div>
        <h3 className={style.title}>
          {name}
          {here ? <Chip tone="info" icon={IconMapPin} text={t("topology.here")} /> : null}
        </h3>
        <p>{t(`topology.stage.brings.${stage.topology}`)}</p>
        <p className={style.quiet}>{t(`topology.stage.costs.${stage.topology}`)}</p>
        {!here && needs.length > 0 ? (
          <p>
            {t("topology.needs", {
              what: needs.map((it) => t(`topology.need.${it}`)).join(t("topology.and")),
            })}
          </p>
        ) : null}
      </div>
      {may && change ? (
        <Button variant="default" size="sm" onClick={() => setDialogOpen(true)}>
          {t("topology.go", { name })}
        </Button>
      ) : null}
      {dialogOpen && change ? (
        <ApplyDialog
          confirm
          title={t("topology.go", { name })}
          documents={[change]}
          said={t("topology.gone", { name })}
          close={() => setDialogOpen(false)}
          done={() => {
            setDialogOpen(false);
            void queries.invalidateQueries({ queryKey: ["settings"] });
          }}
        />
      ) : null}
    </li>
  );
}

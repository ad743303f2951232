/** The cluster: whether data or alerts are at risk, in one sentence; then what that rests on. */

import { useQuery } from "@tanstack/react-query";
import { Outlet } from "@tanstack/react-router";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { status } from "../../api/queries";
import { texts } from "../../app/i18n";
import { useMayEverywhere } from "../../app/session";
import { Card } from "../../parts/Card";
import { Loading } from "../../parts/Loading";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import { Backups } from "./Backups";
import { Components } from "./Components";
import { Configs } from "./Configs";
import { Downloads, OptionalPrograms } from "./Downloads";
import { Faults } from "./Faults";
import { Level } from "./Level";
import { Members } from "./Members";
import { PrometheusStorage } from "./PrometheusStorage";
import { Risk } from "./Risk";
import { StartUpgrade } from "./StartUpgrade";
import { Storage } from "./Storage";
import { Upgrade } from "./Upgrade";

const ClusterGraphs = lazy(async () => {
  const [module] = await Promise.all([import("./ClusterGraphs"), texts("graphs")]);
  return module;
});
const Shards = lazy(async () => {
  const [module] = await Promise.all([import("./Shards"), texts("topology")]);
  return module;
});

export function Cluster() {
  const { t } = useTranslation();
  const query = useQuery(status());
  // The server withholds addresses and logs from those who see only some projects.
  const seesAll = useMayEverywhere("viewer");
  return (
    <Page title={t("cluster.title")} lead={t("cluster.lead")} actions={<StartUpgrade />}>
      <Stale query={query} title={t("cluster.failed")} />
      {query.data === undefined ? (
        query.error ? null : (
          <Card>
            <Loading rows={8} />
          </Card>
        )
      ) : !seesAll ? (
        <>
          <Risk status={query.data} />
          <Faults faults={query.data.faults} />
        </>
      ) : (
        <>
          <Risk status={query.data} />
          <Members status={query.data} />
          <Downloads status={query.data} />
          <Upgrade />
          <Level />
          <Faults faults={query.data.faults} />
          <Suspense
            fallback={
              <Card>
                <Loading rows={8} />
              </Card>
            }
          >
            <ClusterGraphs />
          </Suspense>
          <Suspense
            fallback={
              <Card>
                <Loading rows={3} />
              </Card>
            }
          >
            <Shards />
          </Suspense>
          <Backups />
          <PrometheusStorage />
          <Storage />
          <Components status={query.data} />
          <OptionalPrograms status={query.data} />
          <Configs status={query.data} />
        </>
      )}
      <Outlet />
    </Page>
  );
}

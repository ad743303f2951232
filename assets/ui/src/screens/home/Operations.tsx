/** The operator's home page: a summary sentence, its counts, firing alerts and faults. */
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { monitors } from "../../api/monitors";
import { overview } from "../../api/overview";
import { alerts, receipts, status } from "../../api/queries";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { Loading } from "../../parts/Loading";
import { Stale } from "../../parts/Stale";
import { Attention } from "./Attention";
import { FailedChannels } from "./FailedChannels";
import style from "./Home.module.css";
import { ProjectsCard } from "./ProjectsCard";
import { Sentence } from "./Sentence";
import { AlertsStat, ClusterStat, MonitorsStat, NotificationsStat } from "./Stats";
import { canAlert, summarise } from "./summary";

const Machines = lazy(async () => ({ default: (await import("./Machines")).Machines }));

/** Only the worst projects; the full list has its own page. */
const PROJECTS = 20;

export function Operations() {
  const { t } = useTranslation();
  const scope = useScope();
  const worst = useQuery(monitors(scope, { fold: true, limit: 8 }));
  const firing = useQuery(alerts(scope, { state: "firing", limit: 8 }));
  const cluster = useQuery(status());
  const all = useQuery(overview(scope, { limit: PROJECTS }));
  const receiptsPage = useQuery(receipts(50));
  const ready = worst.data && firing.data && cluster.data;
  const summary = ready && summarise(worst.data, firing.data, cluster.data);

  return (
    <>
      <Stale query={worst} title={t("monitor.failed")} />
      <Stale query={firing} title={t("alerts.failed")} />
      <Stale query={cluster} title={t("home.cluster_failed")} />
      {summary ? (
        <>
          <Sentence summary={summary} />
          <div className={style.stats}>
            <AlertsStat alerts={firing.data} trusted={canAlert(cluster.data)} />
            <MonitorsStat page={worst.data} />
            <ClusterStat status={cluster.data} />
            <NotificationsStat receipts={receiptsPage.data} />
          </div>
          <div className={style.columns}>
            <div className={style.stack}>
              <Attention
                mood={summary.mood}
                alerts={firing.data}
                monitors={worst.data.items}
                faults={cluster.data.faults}
              />
              {all.data ? (
                <ProjectsCard data={all.data} />
              ) : (
                <Stale query={all} title={t("projects.failed")} />
              )}
            </div>
            <div className={style.stack}>
              <FailedChannels />
              <Suspense>
                <Machines />
              </Suspense>
            </div>
          </div>
        </>
      ) : worst.error || firing.error || cluster.error ? null : (
        <Card>
          <Loading rows={8} />
        </Card>
      )}
    </>
  );
}

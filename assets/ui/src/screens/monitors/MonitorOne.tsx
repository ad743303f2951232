/** One monitor: whether it is down, since when, why and who knows; then its graphs, events and checks. */

import { Checkbox } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi } from "@tanstack/react-router";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { Problem } from "../../api/http";
import { type Monitor, monitorEvents, monitor as monitorQuery, monitorRequests } from "../../api/monitors";
import { texts } from "../../app/i18n";
import { useMayEverywhere } from "../../app/session";
import { Card } from "../../parts/Card";
import { Empty } from "../../parts/Empty";
import { LazyGraphs } from "../../parts/graphs/LazyGraphs";
import { Loading } from "../../parts/Loading";
import { ButtonLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import { MonitorMaintenance } from "../maintenance/MonitorMaintenance";
import { WhoGetsCard } from "../recipients/lazy";
import { MonitorChecks } from "../thresholds/MonitorChecks";
import { EditMonitor } from "./EditMonitor";
import { MonitorConsumers } from "./MonitorConsumers";
import { MonitorDetails } from "./MonitorDetails";
import { MonitorEvents } from "./MonitorEvents";
import { MonitorMenu } from "./MonitorMenu";
import style from "./MonitorPage.module.css";
import { MonitorRequests } from "./MonitorRequests";
import { MonitorStatus } from "./MonitorStatus";

const route = getRouteApi("/monitors/$id");
const JobRuns = lazy(async () => (await Promise.all([import("../jobs/JobRuns"), texts("jobs")]))[0]);
const hostParts = async () =>
  (await Promise.all([import("../hosts/HostParts"), texts("hosts", "exporters")]))[0];
const HostNotices = lazy(async () => ({ default: (await hostParts()).HostNotices }));
const HostCards = lazy(async () => ({ default: (await hostParts()).HostCards }));

export function MonitorOne() {
  const { t } = useTranslation();
  const { id } = route.useParams();
  // A monitor that is being removed or changed must not be requested again: its id may be gone.
  const [paused, setPaused] = useState(false);
  const query = useQuery({ ...monitorQuery(id), enabled: !paused });
  const isGone = query.error instanceof Problem && query.error.status === 404;
  if (query.data && !isGone) {
    return (
      <MonitorPage key={id} monitor={query.data} paused={paused} setPaused={setPaused}>
        <Stale query={query} title={t("monitors.one_failed")} />
      </MonitorPage>
    );
  }
  return (
    <Page title={t("monitors.one")}>
      {isGone ? (
        <Card>
          <Empty
            title={t("monitors.missing")}
            text={t("monitors.missing_text")}
            action={
              <ButtonLink to="/monitors" variant="default">
                {t("monitors.all")}
              </ButtonLink>
            }
          />
        </Card>
      ) : query.error ? (
        <Stale query={query} title={t("monitors.one_failed")} />
      ) : (
        <Loading rows={8} />
      )}
    </Page>
  );
}

interface MonitorPageProps {
  monitor: Monitor;
  paused: boolean;
  setPaused: (paused: boolean) => void;
  children: ReactNode;
}

function MonitorPage({ monitor, paused, setPaused, children }: MonitorPageProps) {
  const { t } = useTranslation();
  const { id, title, address, type, labels, source, state } = monitor;
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const [editing, setEditing] = useState(false);
  const events = useQuery({ ...monitorEvents(id, state), enabled: !paused });
  const [withReplicas, setWithReplicas] = useState(false);
  const requests = useQuery({
    ...monitorRequests(id, withReplicas),
    enabled: !paused && type === "application",
  });
  const host = useMayEverywhere("viewer") && source.kind === "host" ? source.name : undefined;
  const edit = (isOpen: boolean) => {
    setEditing(isOpen);
    setPaused(isOpen);
  };
  return (
    <Page
      title={title}
      lead={[t(`monitor.type.${type}`), address === title ? "" : address].filter(Boolean).join(" · ")}
      actions={<MonitorMenu monitor={monitor} edit={() => edit(true)} setRemoving={setPaused} />}
    >
      {children}
      <MonitorStatus monitor={monitor} events={events.data} edit={() => edit(true)} />
      <Suspense>{host ? <HostNotices name={host} paused={paused} /> : null}</Suspense>
      <Suspense>{source.kind === "job" ? <JobRuns name={source.name} paused={paused} /> : null}</Suspense>
      <section aria-label={t("monitors.graphs")}>
        {requests.data?.metric && requests.data.n_replicas > 1 ? (
          <Checkbox
            mb="xs"
            label={t("monitors.requests.replicas", { total: requests.data.n_replicas })}
            checked={withReplicas}
            onChange={({ currentTarget: { checked } }) => setWithReplicas(checked)}
          />
        ) : null}
        <Suspense fallback={<Loading rows={8} />}>
          <LazyGraphs
            labels={labels}
            matchers={monitor.matchers.join(",")}
            requests={requests.data?.graphs}
            search={search}
            change={({ from, to, metric }) =>
              void navigate({ to: ".", search: { from, to, metric }, resetScroll: false })
            }
          />
        </Suspense>
      </section>
      <div className={style.columns}>
        <div className={style.stack}>
          <MonitorRequests monitor={monitor} query={requests} />
          {type === "machine" ? <MonitorConsumers id={id} paused={paused} /> : null}
          <MonitorEvents monitor={monitor} query={events} />
          <MonitorChecks monitor={monitor} paused={paused} />
        </div>
        <div className={style.stack}>
          <WhoGetsCard subject={`${source.kind}/${source.name}`} project={monitor.project} />
          <MonitorDetails monitor={monitor} paused={paused} />
          <MonitorMaintenance id={id} />
          <Suspense>{host ? <HostCards name={host} paused={paused} /> : null}</Suspense>
        </div>
      </div>
      {editing ? <EditMonitor monitor={monitor} close={() => edit(false)} /> : null}
    </Page>
  );
}

/** One monitor: its state and the reason, its alerts, graphs, who is notified, and its history. */

import { Button } from "@mantine/core";
import { IconPencil, IconRefresh } from "@tabler/icons-react";
import { useMutation, useQuery } from "@tanstack/react-query";
import { getRouteApi } from "@tanstack/react-router";
import { lazy, type ReactNode, Suspense, useEffect, useState } from "react";
import { useTranslation } from "react-i18next";
import { Problem } from "../../api/http";
import { type CheckResult, checkMonitor, type Monitor, monitor as monitorQuery } from "../../api/monitors";
import { texts } from "../../app/i18n";
import { useMayChange } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { MonitorChip } from "../../parts/Chip";
import { Empty } from "../../parts/Empty";
import { LazyGraphs } from "../../parts/graphs/LazyGraphs";
import { Loading } from "../../parts/Loading";
import { ButtonLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { DependencyList } from "../dependencies/DependencyList";
import { MaintenanceList } from "../maintenance/MaintenanceList";
import { MonitorChecks } from "../thresholds/MonitorChecks";
import { EditMonitor } from "./EditMonitor";
import { MonitorActions } from "./MonitorActions";
import { MonitorAlerts, MonitorHistory } from "./MonitorAlerts";
import { Availability, MonitorDetails } from "./MonitorDetails";
import style from "./Monitors.module.css";
import { RemoveMonitor } from "./RemoveMonitor";
import { reasonOf } from "./reasonOf";

const route = getRouteApi("/monitors/$id");
const JobRuns = lazy(async () => (await Promise.all([import("../jobs/JobRuns"), texts("jobs")]))[0]);

export function MonitorOne() {
  const { t } = useTranslation();
  const { id } = route.useParams();
  // A monitor that is being removed must not be requested again.
  const [removing, setRemoving] = useState(false);
  const query = useQuery({ ...monitorQuery(id), enabled: !removing });
  const isGone = query.error instanceof Problem && query.error.status === 404;
  if (query.data && !isGone) {
    return (
      <MonitorPage key={id} monitor={query.data} removing={removing} setRemoving={setRemoving}>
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
  removing: boolean;
  setRemoving: (removing: boolean) => void;
  children: ReactNode;
}

function MonitorPage({ monitor, removing, setRemoving, children }: MonitorPageProps) {
  const { t } = useTranslation();
  const { id, name, address, type, labels, source } = monitor;
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const may = useMayChange(source.kind);
  const [editing, setEditing] = useState(false);
  const check = useMutation({ mutationFn: () => checkMonitor(id) });
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new state outdates the result of a check
  useEffect(check.reset, [monitor.state]);
  return (
    <Page
      title={name}
      lead={[t(`monitor.type.${type}`), address === name ? "" : address].filter(Boolean).join(" · ")}
      actions={
        <>
          <Button
            variant="default"
            loading={check.isPending}
            leftSection={<IconRefresh size={16} aria-hidden />}
            onClick={() => check.mutate()}
          >
            {t("monitors.check")}
          </Button>
          <MonitorActions monitors={[monitor]} size="sm" />
          {may ? (
            <>
              <Button
                variant="default"
                leftSection={<IconPencil size={16} aria-hidden />}
                onClick={() => setEditing(true)}
              >
                {t("action.edit")}
              </Button>
              <RemoveMonitor monitor={monitor} setRemoving={setRemoving} />
            </>
          ) : null}
        </>
      }
    >
      {children}
      <Status monitor={monitor} check={check.data} />
      {check.error ? <ProblemBox error={check.error} title={t("monitors.check_failed")} /> : null}
      <div className={style.columns}>
        <div className={style.stack}>
          <MonitorAlerts monitor={monitor} />
          {source.kind === "job" ? (
            <Suspense fallback={<Loading rows={4} />}>
              <JobRuns name={source.name} paused={removing} />
            </Suspense>
          ) : null}
          <Availability monitor={monitor} />
          <div className={style.late}>
            <MonitorChecks monitor={monitor} paused={removing} />
            <MonitorHistory monitor={monitor} />
          </div>
        </div>
        <div className={style.stack}>
          <MonitorDetails monitor={monitor} />
          <div className={style.late}>
            <MaintenanceList monitor={monitor} />
            <DependencyList monitor={monitor} />
          </div>
        </div>
      </div>
      <Card title={t("monitors.graphs")}>
        <Suspense fallback={<Loading rows={8} />}>
          <LazyGraphs
            labels={labels}
            matchers={monitor.matchers.join(",")}
            search={search}
            change={({ from, to, metric }) =>
              void navigate({ to: ".", search: { from, to, metric }, resetScroll: false })
            }
          />
        </Suspense>
      </Card>
      {editing ? <EditMonitor source={source} close={() => setEditing(false)} /> : null}
    </Page>
  );
}

function Status({ monitor, check }: { monitor: Monitor; check: CheckResult | undefined }) {
  const { t } = useTranslation();
  const { state, reason, error, last_scrape } = monitor;
  return (
    <section className={style.status} data-state={state} aria-label={t("alerts.column.state")}>
      <MonitorChip state={state} />
      <div>
        <p className={style.sentence}>{reasonOf(monitor)}</p>
        {error && !reason.includes(error) ? <code className={style.error}>{error}</code> : null}
        {monitor.held_back.map((kind) => (
          <p key={kind} className={style.check}>
            {t(`monitors.held_back.${kind}`)}
          </p>
        ))}
        <p role="status" className={style.check}>
          {check
            ? t(`monitors.result.${check.fresh ? (check.up ? "up" : "down") : "last"}`, {
                reason: check.reason,
              })
            : null}
        </p>
      </div>
      {last_scrape ? (
        <span className={style.quiet}>
          {t("monitors.last_check")} <Ago at={last_scrape} focusable />
        </span>
      ) : null}
    </section>
  );
}

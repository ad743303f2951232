/** The overview, the same for every role: a sentence, what needs attention, and all projects. */
import { ActionIcon, Tooltip } from "@mantine/core";
import { IconDeviceTv } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { Fragment, lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { monitors } from "../../api/monitors";
import { outages } from "../../api/overview";
import { alerts, status } from "../../api/queries";
import { useMaySomewhere } from "../../app/session";
import { useScope } from "../../app/useScope";
import { Loading } from "../../parts/Loading";
import { Page } from "../../parts/Page";
import { PrintHeader } from "../../parts/PrintHeader";
import { Stale } from "../../parts/Stale";
import { RemainingSteps } from "../first/RemainingSteps";
import { AddMonitorLink } from "../monitors/AddMonitorLink";
import { LazyShowOnWall } from "../wall/LazyShowOnWall";
import { Attention, SHOWN } from "./Attention";
import style from "./Home.module.css";
import { Sentence } from "./Sentence";
import { summarise } from "./summary";

const MailMe = lazy(async () => ({ default: (await import("../account/MailMe")).MailMe }));
const NotifyMe = lazy(async () => ({ default: (await import("../first/NotifyMe")).NotifyMe }));
const FailedChannels = lazy(async () => ({ default: (await import("./FailedChannels")).FailedChannels }));
const MissingAlerts = lazy(async () => ({ default: (await import("./MissingAlerts")).MissingAlerts }));
const Projects = lazy(async () => ({ default: (await import("../projects/Projects")).Projects }));
const Machines = lazy(async () => ({ default: (await import("./Machines")).Machines }));
const NoisyRules = lazy(async () => ({ default: (await import("./NoisyRules")).NoisyRules }));

export function Home() {
  const { t } = useTranslation();
  const scope = useScope();
  // Its facets count the monitors of every state.
  const unknown = useQuery(monitors(scope, { state: "unknown", limit: SHOWN }));
  const down = useQuery(outages(scope));
  const firing = useQuery(alerts(scope, { state: "firing", limit: 50 }));
  const cluster = useQuery(status());
  const isPending = [unknown, down, firing, cluster].some((query) => query.isPending);
  // A node that has just started cannot judge the cluster yet.
  const known = cluster.data?.cluster.starting ? undefined : cluster.data;
  const summary = unknown.data && firing.data && known && summarise(unknown.data, firing.data, known);
  const checklist = <RemainingSteps key="checklist" />;
  const state = (
    <Fragment key="state">
      {summary ? <Sentence summary={summary} paused={unknown.data?.facets?.state?.paused ?? 0} /> : null}
      <Attention
        mood={summary?.mood ?? "blind"}
        outages={down.data?.items ?? []}
        alerts={firing.data?.items ?? []}
        unknown={unknown.data?.items ?? []}
        faults={cluster.data?.faults ?? []}
      />
    </Fragment>
  );
  return (
    <Page
      title={t("home.title")}
      actions={
        <>
          <Suspense>
            <MailMe />
            <NotifyMe place={{ ...scope }} size="sm" />
          </Suspense>
          <WallButton />
          <AddMonitorLink />
        </>
      }
    >
      <PrintHeader />
      <Stale query={unknown.error ? unknown : down} title={t("monitor.failed")} />
      <Stale query={firing} title={t("alerts.failed")} />
      <Stale query={cluster} title={t("home.cluster_failed")} />
      <Suspense>
        <MissingAlerts />
      </Suspense>
      {/* An outage comes before the checklist. Keys keep the checklist's open forms when it moves. */}
      {isPending ? (
        <Loading rows={4} />
      ) : summary?.critical || summary?.down ? (
        [state, checklist]
      ) : (
        [checklist, state]
      )}
      <Suspense fallback={<Loading rows={4} />}>
        <FailedChannels />
        <Projects />
        <div className={style.cards}>
          <Machines />
          <NoisyRules />
        </div>
      </Suspense>
    </Page>
  );
}

/** Without the right to make a link, it shows the wall on this screen. */
function WallButton() {
  const { t } = useTranslation();
  const mayMakeLink = useMaySomewhere("developer");
  const [isOpen, setOpen] = useState(false);
  const navigate = useNavigate();
  const showHere = () => void navigate({ to: "/", search: (before) => ({ ...before, wall: true }) });
  return (
    <>
      <Tooltip label={t("shell.wall")}>
        <ActionIcon
          variant="default"
          size={36}
          aria-label={t("shell.wall")}
          visibleFrom="sm"
          onClick={mayMakeLink ? () => setOpen(true) : showHere}
        >
          <IconDeviceTv size={18} aria-hidden />
        </ActionIcon>
      </Tooltip>
      <Suspense>
        {isOpen ? (
          <LazyShowOnWall page="overview" title={t("home.title")} close={() => setOpen(false)} />
        ) : null}
      </Suspense>
    </>
  );
}

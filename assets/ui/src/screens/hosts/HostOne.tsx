/** The drawer of one host: graphs of the machine, and what is declared. */
import { Group } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, useNavigate } from "@tanstack/react-router";
import { Suspense } from "react";
import { useTranslation } from "react-i18next";
import { hostHealth, hostJob, observed } from "../../api/hosts";
import { object } from "../../api/objects";
import { useMayChange } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { HealthChip } from "../../parts/Chip";
import { Facts } from "../../parts/Facts";
import { StartAgain } from "../../parts/form/StartAgain";
import { LazyGraphs } from "../../parts/graphs/LazyGraphs";
import { Loading } from "../../parts/Loading";
import { TextLink } from "../../parts/links";
import { Panel } from "../../parts/Panel";
import panel from "../../parts/Panel.module.css";
import { Stale } from "../../parts/Stale";
import { NotifyMe } from "../first/NotifyMe";
import { DiscoveredServices } from "./DiscoveredServices";
import { HostForm } from "./HostForm";
import { HostProblemList } from "./HostProblems";
import { Machine } from "./Machine";
import { Runs } from "./Runs";

const route = getRouteApi("/hosts/$name");
/** Room for two graphs beside each other. */
const WIDTH = 880;
/** What its agent says comes without any change of ours. */
const LOOK_MS = 5_000;

export function HostOne() {
  const { t } = useTranslation();
  const { name } = route.useParams();
  const search = route.useSearch();
  const navigate = useNavigate();
  const host = useQuery({ ...object("host", name), refetchInterval: LOOK_MS });
  const health = useQuery(hostHealth());
  const may = useMayChange("host");
  const seen = host.data ? observed(host.data) : undefined;
  const change = (next: typeof search) =>
    void navigate({ to: "/hosts/$name", params: { name }, search: next });
  return (
    <Panel title={name} size={WIDTH} close={() => void navigate({ to: "/hosts" })}>
      <Stale query={host} title={t("hosts.one_failed")} />
      <Group justify="space-between" gap="xs">
        <HealthChip state={health.data?.get(name) ?? "unknown"} />
        <NotifyMe place={{ job: hostJob, instance: name }} />
      </Group>
      <HostProblemList wrong={seen?.wrong ?? []} />
      <DiscoveredServices host={name} found={seen?.found ?? []} />
      <h3 className={panel.section}>{t("hosts.graphs")}</h3>
      <Suspense fallback={<Loading rows={8} />}>
        <LazyGraphs labels={{ job: hostJob, instance: name }} search={search} change={change} />
      </Suspense>
      {host.data ? (
        <>
          <h3 className={panel.section}>{t("exporters.title")}</h3>
          <Runs host={name} seen={seen?.exporters ?? {}} />
          <h3 className={panel.section}>{t("hosts.system")}</h3>
          {seen ? <Machine seen={seen} /> : <p>{t("hosts.silent")}</p>}
          {may ? (
            <>
              <h3 className={panel.section}>{t("hosts.whose.title")}</h3>
              <StartAgain key={name}>
                <HostForm existing={host.data} close={() => void navigate({ to: "/hosts" })} />
              </StartAgain>
            </>
          ) : null}
          <h3 className={panel.section}>{t("hosts.declared")}</h3>
          <Facts
            facts={[
              [t("hosts.address"), `${host.data.spec.address}:${host.data.spec.port ?? 8422}`],
              [t("hosts.agent_id"), <code key="agent">{host.data.spec.agent}</code>],
              [t("hosts.since"), <Ago key="since" at={host.data.created} focusable />],
              [
                t("resource.history"),
                <TextLink key="history" size="sm" to="/system/history" search={{ kind: "host", name }}>
                  {t("resource.show_history")}
                </TextLink>,
              ],
            ]}
          />
        </>
      ) : null}
    </Panel>
  );
}

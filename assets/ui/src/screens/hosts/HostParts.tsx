/** What the page of a machine shows beyond that of any monitor: what its agent reports. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { object } from "../../api/objects";
import { Card } from "../../parts/Card";
import { Stale } from "../../parts/Stale";
import { DiscoveredServices } from "./DiscoveredServices";
import { HostProblemList } from "./HostProblems";
import { Machine } from "./Machine";
import { Runs } from "./Runs";

/** An agent's reports cause no event. */
const REFRESH_MS = 5_000;

interface HostProps {
  name: string;
  paused: boolean;
}

function useHost({ name, paused }: HostProps) {
  const query = useQuery({ ...object("host", name), refetchInterval: REFRESH_MS, enabled: !paused });
  return { query, seen: query.data ? query.data.observed : undefined };
}

export function HostNotices(props: HostProps) {
  const { query, seen } = useHost(props);
  return (
    <>
      <HostProblemList wrong={seen?.wrong ?? []} />
      <DiscoveredServices
        host={props.name}
        project={query.data?.labels?.project}
        found={seen?.found ?? []}
        needsPermission={seen?.containers_need_permission ?? false}
      />
    </>
  );
}

export function HostCards(props: HostProps) {
  const { t } = useTranslation();
  const { query, seen } = useHost(props);
  if (query.data === undefined) return <Stale query={query} title={t("hosts.one_failed")} />;
  return (
    <>
      <Card title={t("exporters.title")}>
        <Runs host={props.name} seen={seen?.exporters ?? {}} />
      </Card>
      <Card title={t("hosts.system")}>{seen ? <Machine seen={seen} /> : t("hosts.silent")}</Card>
    </>
  );
}

/** Machines with an agent: whether they are reached, and the way to add some. */
import { Button } from "@mantine/core";
import { IconPlus } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { Link, Outlet } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { hostHealth } from "../../api/hosts";
import { useMayEverywhere } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { HealthChip } from "../../parts/Chip";
import { ObjectList, TitleCell } from "../../parts/ObjectList";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import cells from "../../parts/Table.module.css";
import { AddHosts } from "./AddHosts";
import { HostProblemLine } from "./HostProblems";

export function Hosts() {
  const { t } = useTranslation();
  const admin = useMayEverywhere("admin");
  const health = useQuery(hostHealth());
  const healths = health.data;
  const [adding, setAdding] = useState(false);
  return (
    <Page
      title={t("hosts.title")}
      lead={t("hosts.lead")}
      actions={
        admin ? (
          <Button leftSection={<IconPlus size={17} aria-hidden />} onClick={() => setAdding(true)}>
            {t("hosts.add")}
          </Button>
        ) : null
      }
    >
      <Stale query={health} title={t("health.failed")} />
      <ObjectList
        kind="host"
        label={t("hosts.title")}
        empty={{ title: t("hosts.none"), text: t("hosts.none_text") }}
        head={
          <tr>
            <th>{t("hosts.state")}</th>
            <th>{t("hosts.name")}</th>
            <th>{t("hosts.address")}</th>
            <th data-wide>{t("hosts.system")}</th>
            <th data-wide>{t("hosts.since")}</th>
          </tr>
        }
        row={(host) => (
          <tr key={host.name}>
            <td>
              <HealthChip state={healths?.get(host.name) ?? "unknown"} />
            </td>
            <TitleCell object={host}>
              <Link to="/hosts/$name" params={{ name: host.name }} search={{}} className={cells.link}>
                {host.spec.title || host.name}
              </Link>
              <HostProblemLine wrong={host.observed?.wrong ?? []} />
            </TitleCell>
            <td>{host.spec.address}</td>
            <td data-wide data-quiet>
              {host.observed?.os ?? "–"}
            </td>
            <td data-wide data-quiet>
              <Ago at={host.created} />
            </td>
          </tr>
        )}
      />
      {adding ? <AddHosts close={() => setAdding(false)} /> : null}
      <Outlet />
    </Page>
  );
}

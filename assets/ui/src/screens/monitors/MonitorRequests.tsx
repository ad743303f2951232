/** An application's routes, the worst first, and what is wrong with how it counts its requests. */
import { Alert, Stack } from "@mantine/core";
import { type UseQueryResult, useQuery } from "@tanstack/react-query";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import type { Monitor, Requests } from "../../api/monitors";
import { packs } from "../../api/packs";
import { known, texts } from "../../app/i18n";
import { Card } from "../../parts/Card";
import { inUnit } from "../../parts/chart/unit";
import { Fold } from "../../parts/Fold";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import { WithCode } from "../../parts/WithCode";
import { AddAlerts } from "./AddAlerts";
import style from "./MonitorPage.module.css";
import { RequestChoices } from "./RequestChoices";

const RequestsBacktest = lazy(
  async () => (await Promise.all([import("./RequestsBacktest"), texts("rules", "graphs")]))[0],
);
const PackManual = lazy(() => import("../packs/PackManual"));

export function MonitorRequests({ monitor, query }: { monitor: Monitor; query: UseQueryResult<Requests> }) {
  const { t } = useTranslation();
  const { data } = query;
  // Most senders are scripts, and a monitor that is down has no metrics at all.
  const shouldHaveSome = monitor.source.kind !== "job" && monitor.state === "up";
  if (!query.error && !(data && (data.metrics.length > 0 || shouldHaveSome))) return null;
  return (
    <Card title={t("monitors.requests.title")}>
      <Stale query={query} title={t("list.failed")} />
      {data?.metric ? <Recognised monitor={monitor} data={data} /> : null}
      {data?.metrics.length === 0 ? <p className={style.quiet}>{t("monitors.requests.nothing")}</p> : null}
      {data?.metrics.length ? <RequestChoices monitor={monitor} data={data} /> : null}
      <Fold title={t("monitors.requests.help")}>
        <Manual />
      </Fold>
    </Card>
  );
}

function Manual() {
  const { t, i18n } = useTranslation();
  const query = useQuery(packs(known(i18n.language)));
  const text = query.data?.find((it) => it.name === "requests")?.manual;
  return (
    <Suspense>
      <Stale query={query} title={t("list.failed")} />
      {text ? <PackManual text={text} /> : null}
    </Suspense>
  );
}

function Recognised({ monitor, data }: { monitor: Monitor; data: Requests }) {
  const { t, i18n } = useTranslation();
  const count = (value: number) => Math.round(value).toLocaleString(i18n.language);
  const share = ({ requests, failed }: Pick<Requests, "requests" | "failed">) =>
    requests > 0 ? inUnit(Math.min(failed / requests, 1), "ratio") : "–";
  const mistakes = [
    data.has_separate_workers ? t("monitors.requests.workers") : "",
    data.has_ids_in_routes ? t("monitors.requests.ids") : "",
    data.requests > 0 && data.routes.length === 0 ? t("monitors.requests.no_routes") : "",
  ].filter(Boolean);
  const head = (
    <tr>
      <th>{t("monitors.requests.route")}</th>
      <th data-number>{t("monitors.requests.count")}</th>
      <th data-number>{t("monitors.requests.failed")}</th>
      <th data-number>{t("monitors.requests.mean")}</th>
    </tr>
  );
  return (
    <Stack gap="sm">
      {data.lacks_alerts ? (
        <Alert color="yellow" role="note">
          {t("monitors.requests.no_alerts")}
          <AddAlerts
            pack="requests"
            monitor={{ ...monitor, offered_alerts: ["RequestsFail", "RequestsSlow"] }}
          />
          {data.past_errors ? (
            <Fold title={t("monitors.requests.backtest")}>
              <Suspense>
                <RequestsBacktest project={monitor.project} share={data.past_errors} />
              </Suspense>
            </Fold>
          ) : null}
        </Alert>
      ) : null}
      {mistakes.map((text) => (
        <Alert key={text} color="yellow" role="note">
          <WithCode text={text} />
        </Alert>
      ))}
      <Table label={t("monitors.requests.title")} head={head}>
        {data.routes.map((it) => (
          <tr key={it.route}>
            <td data-break>{it.route}</td>
            <td data-number>{count(it.requests)}</td>
            <td data-number>{it.failed > 0 ? <strong>{share(it)}</strong> : share(it)}</td>
            <td data-number>{inUnit(it.mean_seconds, "seconds")}</td>
          </tr>
        ))}
        <tr>
          <td data-break data-quiet>
            {t("monitors.requests.all", { metric: data.metric })}
          </td>
          <td data-number>{count(data.requests)}</td>
          <td data-number>{share(data)}</td>
          <td />
        </tr>
      </Table>
    </Stack>
  );
}

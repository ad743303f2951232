/** A monitor's outages, alerts and pauses: when, for how long, why, and who handled them. */
import type { UseQueryResult } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import type { Monitor, MonitorEvent, MonitorEventList } from "../../api/monitors";
import { Card } from "../../parts/Card";
import { Loading } from "../../parts/Loading";
import { TextLink } from "../../parts/links";
import { duration } from "../../parts/number";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";
import { clock } from "../projects/words";
import style from "./MonitorPage.module.css";

export function MonitorEvents({
  monitor,
  query,
}: {
  monitor: Monitor;
  query: UseQueryResult<MonitorEventList>;
}) {
  const { t } = useTranslation();
  const { kind, name } = monitor.source;
  const items = query.data?.items ?? [];
  const head = (
    <tr>
      <th>{t("monitors.event.cause")}</th>
      <th>{t("monitors.event.from")}</th>
      <th data-wide>{t("monitors.event.to")}</th>
      <th>{t("monitors.event.length")}</th>
      <th data-wide>{t("monitors.event.handler")}</th>
    </tr>
  );
  return (
    <Card
      title={t("monitors.events")}
      action={
        <TextLink size="sm" to="/system/history" search={{ kind, name }}>
          {t("monitors.changes")}
        </TextLink>
      }
      flush={items.length > 0}
    >
      <Stale query={query} title={t("list.failed")} />
      {query.isLoading ? <Loading rows={2} /> : null}
      {query.data && items.length === 0 ? <p className={style.quiet}>{t("monitors.no_events")}</p> : null}
      {items.length > 0 ? (
        <Table label={t("monitors.events")} head={head}>
          {items.map((event) => (
            <Row key={`${event.from} ${event.fingerprint}`} event={event} />
          ))}
        </Table>
      ) : null}
    </Card>
  );
}

function Row({
  event: { outage, paused, cause, fingerprint, from, to, seconds, handled_by },
}: {
  event: MonitorEvent;
}) {
  const { t, i18n } = useTranslation();
  const text = paused ? t("monitors.event.paused") : outage ? t("monitors.event.down", { cause }) : cause;
  return (
    <tr>
      <td data-break>
        {fingerprint ? (
          <Link to="/alerts/$fingerprint" params={{ fingerprint }} search={{}} className={cells.link}>
            {text}
          </Link>
        ) : (
          text
        )}
      </td>
      <td data-nowrap>{clock(from, i18n.language)}</td>
      <td data-wide data-nowrap>
        {to ? clock(to, i18n.language) : t("monitors.event.ongoing")}
      </td>
      <td data-nowrap>{duration(seconds, i18n.language)}</td>
      <td data-wide>{handled_by ?? "–"}</td>
    </tr>
  );
}

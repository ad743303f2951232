/** Alerts that are over, the newest first; each leads to its page. */

import { Button, Group } from "@mantine/core";
import { IconHistory } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, Link } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { alertHistory } from "../../api/rules";
import type { Transition } from "../../api/types";
import { intervalOf, usualRanges, written } from "../../app/timeRange";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { AlertStateChip, SeverityChip } from "../../parts/Chip";
import { distinguishingLabels } from "../../parts/distinguishingLabels";
import { Empty } from "../../parts/Empty";
import { TimeRange } from "../../parts/graphs/TimeRange";
import { LabelChips } from "../../parts/Labels";
import { Loading } from "../../parts/Loading";
import { duration } from "../../parts/number";
import { Page } from "../../parts/Page";
import { ProjectTitle } from "../../parts/ProjectTitle";
import { SearchBox } from "../../parts/SearchBox";
import { Stale } from "../../parts/Stale";
import { subjectOf } from "../../parts/subjectOf";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";
import { clock } from "../projects/words";

const route = getRouteApi("/alerts/past");
const SIZE = 100;
/** As many as the API gives at once. */
const MOST = 1000;
/** Have places of their own in the row, or are the same for a whole project. */
const shown = [
  "alertname",
  "severity",
  "project",
  "department",
  "owner",
  "environment",
  "job",
  "instance",
  "host",
  "cluster",
  "system",
  "module",
];

export function PastAlerts() {
  const { t } = useTranslation();
  const { q, from, to } = route.useSearch();
  const time = { from: from ?? "now-30d", to };
  // By the minute, so that the query stays the same between renders.
  const interval = intervalOf(time, Math.floor(Date.now() / 60_000) * 60);
  const period = {
    from: written(interval.from),
    to: (to ?? "now") === "now" ? undefined : written(interval.to),
  };
  const scope = useScope();
  const navigate = route.useNavigate();
  const [limit, setLimit] = useState(SIZE);
  const query = useQuery(alertHistory({ ...scope, ...period, state: "resolved", q, limit }));
  const items = query.data?.items ?? [];
  const apart = distinguishingLabels(items.map(({ labels }) => labels));
  return (
    <Page title={t("alerts.past.title")} lead={t("past.lead")}>
      <Group>
        <SearchBox
          label={t("alerts.search")}
          value={q ?? ""}
          search={(text) =>
            void navigate({ to: ".", search: (before) => ({ ...before, q: text }), replace: true })
          }
        />
        <TimeRange
          time={time}
          change={(next) =>
            void navigate({
              to: ".",
              search: (before) => ({ ...before, from: next.from ?? `now-${usualRanges[0]}`, to: next.to }),
              replace: true,
            })
          }
        />
      </Group>
      <Stale query={query} title={t("alerts.failed")} />
      <Card flush>
        {query.data === undefined ? (
          query.error ? null : (
            <Loading rows={8} />
          )
        ) : items.length === 0 ? (
          <Empty
            icon={IconHistory}
            title={t(q ? "alerts.no_match" : from ? "past.none_then" : "past.none")}
            text={q || from ? undefined : t("past.none_text")}
          />
        ) : (
          <Table
            label={t("alerts.past.title")}
            busy={query.isPlaceholderData}
            head={
              <tr>
                <th>{t("alerts.column.severity")}</th>
                <th>{t("alerts.column.alert")}</th>
                <th data-wide>{t("alerts.column.where")}</th>
                <th>{t("past.started")}</th>
                <th data-wide>{t("past.lasted")}</th>
                <th data-wide>{t("past.handled")}</th>
              </tr>
            }
          >
            {items.map((each) => (
              <Row key={each.id} over={each} apart={apart} />
            ))}
          </Table>
        )}
        {query.data?.next && limit < MOST ? (
          <Button
            m="sm"
            size="compact-sm"
            variant="default"
            onClick={() => setLimit(Math.min(limit * 2, MOST))}
          >
            {t("past.more")}
          </Button>
        ) : null}
      </Card>
    </Page>
  );
}

function Row({ over, apart }: { over: Transition; apart: readonly string[] }) {
  const { i18n } = useTranslation();
  const { title, at, handled_by, end_reason } = over;
  const started = over.failing_since ?? over.started;
  const lasted = started ? duration((Date.parse(at) - Date.parse(started)) / 1000, i18n.language) : "–";
  return (
    <tr>
      <td>
        <SeverityChip severity={over.labels.severity ?? ""} />
      </td>
      <td>
        <Link
          to="/alerts/$fingerprint"
          params={{ fingerprint: over.fingerprint }}
          search={{}}
          className={cells.link}
        >
          {title ?? over.alert}
        </Link>{" "}
        {end_reason && end_reason !== "recovered" ? (
          <AlertStateChip alert={{ state: "resolved", end_reason }} />
        ) : null}
        <span className={cells.sub} data-wrap>
          {title ? over.alert : subjectOf(over)}
        </span>
      </td>
      <td data-wide>
        <ProjectTitle name={over.project} />{" "}
        <LabelChips labels={over.labels} without={shown} first={apart} most={3} />
      </td>
      <td>
        {started ? clock(started, i18n.language) : "–"}
        <span className={cells.sub} data-narrow>
          {[lasted, handled_by].filter(Boolean).join(" · ")}
        </span>
      </td>
      <td data-wide data-nowrap>
        {lasted}
      </td>
      <td data-wide>{handled_by}</td>
    </tr>
  );
}

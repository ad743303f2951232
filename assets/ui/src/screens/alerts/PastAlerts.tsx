/** Alerts that are over, the newest first; each leads to its page. */
import { Button, Group } from "@mantine/core";
import { IconHistory } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, Link } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { alertHistory } from "../../api/rules";
import type { Transition } from "../../api/types";
import { useScope } from "../../app/useScope";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { SeverityChip } from "../../parts/Chip";
import { distinguishingLabels } from "../../parts/distinguishingLabels";
import { Empty } from "../../parts/Empty";
import { LabelChips } from "../../parts/Labels";
import { Loading } from "../../parts/Loading";
import { Page } from "../../parts/Page";
import { SearchBox } from "../../parts/SearchBox";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";

const route = getRouteApi("/alerts/past");
const SIZE = 100;
/** As many as the API gives at once. */
const MOST = 1000;
/** Have places of their own in the row. */
const shown = ["alertname", "severity", "project", "department", "owner", "environment", "job"];

export function PastAlerts() {
  const { t } = useTranslation();
  const { q } = route.useSearch();
  const scope = useScope();
  const navigate = route.useNavigate();
  const [limit, setLimit] = useState(SIZE);
  const query = useQuery(alertHistory({ ...scope, state: "resolved", q, limit }));
  const items = query.data?.items ?? [];
  const apart = distinguishingLabels(items.map(({ labels }) => labels));
  return (
    <Page title={t("alerts.past.title")} lead={t("alerts.past.lead")}>
      <Group>
        <SearchBox
          label={t("alerts.search")}
          value={q ?? ""}
          search={(text) =>
            void navigate({ to: ".", search: (before) => ({ ...before, q: text }), replace: true })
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
            title={t(q ? "alerts.no_match" : "alerts.past.none")}
            text={q ? undefined : t("alerts.past.none_text")}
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
                <th>{t("alerts.past.ended")}</th>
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
            {t("alerts.past.more")}
          </Button>
        ) : null}
      </Card>
    </Page>
  );
}

function Row({ over, apart }: { over: Transition; apart: readonly string[] }) {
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
          {over.alert}
        </Link>
        <span className={cells.sub}>{over.project}</span>
      </td>
      <td data-wide>
        <LabelChips labels={over.labels} without={shown} first={apart} most={3} />
      </td>
      <td data-nowrap data-quiet>
        <Ago at={over.at} />
      </td>
    </tr>
  );
}

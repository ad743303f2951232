/**
 * The alert rows. Up to a thousand alerts are loaded at once and grouped. More are paged, worst first, without
 * grouping, which needs the whole list.
 */
import { Alert as Notice } from "@mantine/core";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { ALERT_PAGE, alerts, type ListFilter, receipts, type Scope } from "../../api/queries";
import type { Alert, Alerts, Receipts } from "../../api/types";
import { Facets } from "../../parts/Facets";
import { LongTable } from "../../parts/LongTable";
import { AlertCells, ROW_HEIGHT, type Selection, useColumns } from "./AlertCells";
import { AlertGroups } from "./AlertGroups";
import style from "./Alerts.module.css";
import type { Grouping } from "./group";

/** The API's page limit. */
const MOST = 1000;
/** The number of recent receipts searched to show who was notified. */
const NEWEST = 500;
/** Projects offered when there are too many alerts. */
const PROJECTS = 12;

interface AlertListProps {
  scope: Scope;
  filter: ListFilter;
  first: Alerts;
  by: Grouping;
  selection: Selection;
  busy: boolean;
}

export function AlertList({ scope, filter, first, by, selection, busy }: AlertListProps) {
  // One request for the whole list; the table is unchanged while it loads.
  const receiptsPage = useQuery(receipts(NEWEST)).data;
  const fits = first.total <= ALERT_PAGE;
  const whole = useQuery({
    ...alerts(scope, { ...filter, limit: MOST }),
    enabled: !fits && first.total <= MOST,
    placeholderData: keepPreviousData,
  });
  if (first.total > MOST)
    return <Endless scope={scope} filter={filter} first={first} selection={selection} told={receiptsPage} />;
  const items = fits ? first.items : (whole.data?.items ?? first.items);
  return <AlertGroups alerts={items} by={by} selection={selection} receipts={receiptsPage} busy={busy} />;
}

interface EndlessProps extends Omit<AlertListProps, "by" | "busy"> {
  told: Receipts | undefined;
}

function Endless({ scope, filter, first, selection, told }: EndlessProps) {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const columns = useColumns();
  const projects = Object.entries(first.facets?.project ?? {})
    .filter(([name]) => name !== "")
    .sort(([, a], [, b]) => b - a);
  return (
    <>
      {projects.length > 1 ? (
        <Notice color="blue" variant="light" radius={0} py="xs">
          <div className={style.narrow}>
            {t("alerts.crowd")}
            <Facets
              label={t("dimension.project")}
              chosen={[]}
              choose={([project]) =>
                void navigate({ to: "/alerts", search: (before) => ({ ...before, project }) as never })
              }
              values={projects.slice(0, PROJECTS).map(([value, count]) => ({ value, text: value, count }))}
            />
          </div>
        </Notice>
      ) : null}
      <LongTable
        label={t("alerts.title")}
        columns={columns}
        page={(offset) => alerts(scope, { ...filter, limit: ALERT_PAGE, offset })}
        size={ALERT_PAGE}
        total={first.total}
        row={(alert: Alert, _, shown) => (
          <AlertCells alert={alert} selection={selection} receipts={told} narrow={shown < columns.length} />
        )}
        keyOf={(alert: Alert) => alert.fingerprint}
        height={ROW_HEIGHT}
      />
    </>
  );
}

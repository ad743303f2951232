/** What was critical in the last seven days, for how long, and who took care. */
import { Text } from "@mantine/core";
import { useQueries, useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { alert } from "../../api/queries";
import { alertHistory } from "../../api/rules";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { duration } from "../../parts/number";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";
import { shortSpan } from "../../parts/time";
import { clock } from "../projects/words";
import { carersOf, criticalOf, weekBegan } from "./week";

/** More are no subject of one meeting. */
const MOST = 12;
/** As many as the API gives at once. */
const CHANGES = 1000;
/** What is over does not change any more. */
const seldom = { refetchInterval: 300_000, staleTime: 60_000 };

export function Week() {
  const { t, i18n } = useTranslation();
  const scope = useScope();
  const now = Date.now();
  const began = weekBegan(now);
  const filter = { ...scope, from: new Date(began).toISOString(), state: "firing,resolved", limit: CHANGES };
  const { data } = useQuery({ ...alertHistory(filter), ...seldom });
  const critical = criticalOf(data?.items ?? [], began, now).slice(0, MOST);
  const alerts = useQueries({
    queries: critical.map(({ fingerprint }) => ({ ...alert(fingerprint), ...seldom, retry: false })),
  });
  if (data === undefined) return null;
  const span = shortSpan({ from: began / 1000, to: now / 1000 }, i18n.language);
  if (critical.length === 0) {
    return (
      <Card title={t("projects.week.title")} note={span}>
        {t("projects.week.none")}
      </Card>
    );
  }
  return (
    <Card title={t("projects.week.title")} note={span} flush>
      <Table
        label={t("projects.week.title")}
        head={
          <tr>
            <th>{t("projects.week.alert")}</th>
            <th>{t("projects.week.from")}</th>
            <th>{t("projects.week.lasted")}</th>
            <th>{t("projects.week.carers")}</th>
          </tr>
        }
      >
        {critical.map(({ fingerprint, alert, project, subject, from, lasted, since }, at) => {
          const carers = carersOf(alerts[at]?.data?.timeline ?? [], began);
          const seconds = (lasted + (since === undefined ? 0 : now - since)) / 1000;
          return (
            <tr key={fingerprint}>
              <td>
                <Link to="/alerts/$fingerprint" params={{ fingerprint }} className={cells.link}>
                  {alert}
                </Link>
                <span className={cells.sub}>{[subject, project].filter(Boolean).join(" · ")}</span>
              </td>
              <td data-nowrap>{clock(new Date(from).toISOString(), i18n.language)}</td>
              <td data-nowrap>
                {duration(seconds, i18n.language)}
                {since === undefined ? null : <span className={cells.sub}>{t("projects.week.still")}</span>}
              </td>
              <td>
                {carers.length > 0 ? (
                  carers.join(", ")
                ) : alerts[at]?.isPending ? null : (
                  <Text span inherit fw={600} c="var(--wk-critical)">
                    {t("projects.nobody")}
                  </Text>
                )}
              </td>
            </tr>
          );
        })}
      </Table>
    </Card>
  );
}

/** Other clusters that this one is the centre of: how each is, and what fires there. */
import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { observedRegions } from "../../api/regions";
import type { ObservedRegion } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { Empty } from "../../parts/Empty";
import { Loading } from "../../parts/Loading";
import { TextLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";
import { Firing } from "./Firing";
import { RegionChip } from "./RegionChip";
import { RegionUnreachable } from "./RegionUnreachable";

export function Regions() {
  const { t } = useTranslation();
  const query = useQuery(observedRegions());
  return (
    <Page title={t("regions.title")} lead={t("regions.lead")}>
      <Stale query={query} title={t("regions.failed")} />
      <Card flush>
        {query.data === undefined ? query.error ? null : <Loading /> : <List regions={query.data} />}
      </Card>
    </Page>
  );
}

function List({ regions }: { regions: readonly ObservedRegion[] }) {
  const { t } = useTranslation();
  // The manual calls it as this page is called.
  const section = t("regions.title").toLowerCase();
  if (regions.length === 0) {
    return (
      <Empty
        title={t("regions.none")}
        text={
          <>
            {t("regions.none_text")}{" "}
            <TextLink to="/help" search={{ page: "cluster" }} hash={section} inherit underline="always">
              {t("regions.how")}
            </TextLink>
          </>
        }
      />
    );
  }
  return (
    <Table
      label={t("regions.title")}
      head={
        <tr>
          <th>{t("regions.column.state")}</th>
          <th>{t("regions.column.region")}</th>
          <th>{t("regions.column.alerts")}</th>
          <th data-wide>{t("regions.column.nodes")}</th>
          <th data-wide>{t("regions.column.heard")}</th>
        </tr>
      }
    >
      {regions.map((region) => (
        <Row key={region.name} region={region} />
      ))}
    </Table>
  );
}

function Row({ region }: { region: ObservedRegion }) {
  const { t } = useTranslation();
  const { name, title, state, last } = region;
  const old = state === "lost" || undefined;
  const ready = last?.nodes.filter((node) => node.state === "ready").length ?? 0;
  return (
    <tr>
      <td>
        <RegionChip state={state} />
      </td>
      <td>
        <Link to="/system/regions/$name" params={{ name }} className={cells.link}>
          {title || name}
        </Link>
        {old ? (
          <div style={{ fontSize: 12.5 }}>
            <RegionUnreachable region={region} />
          </div>
        ) : null}
      </td>
      <td data-quiet={old}>
        <Firing alerts={last?.alerts} />
      </td>
      <td data-wide data-quiet={old}>
        {last ? t("regions.ready_of", { ready, all: last.nodes.length }) : "–"}
      </td>
      <td data-wide data-quiet data-nowrap>
        <Ago at={last?.at} />
      </td>
    </tr>
  );
}

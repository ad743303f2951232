/** One region: its nodes, its worst firing alerts, and recent notifications. */
import { Alert, Select } from "@mantine/core";
import { IconPlugConnectedX } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, useNavigate } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { observedRegion, observedRegions } from "../../api/regions";
import type { RegionDetail } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { Facts } from "../../parts/Facts";
import { Loading } from "../../parts/Loading";
import { OutsideButton } from "../../parts/OutsideButton";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import { Firing } from "./Firing";
import { RegionAlerts } from "./RegionAlerts";
import { RegionChip } from "./RegionChip";
import { RegionReceipts } from "./RegionReceipts";
import { RegionUnreachable } from "./RegionUnreachable";

const route = getRouteApi("/system/regions/$name");

export function RegionOne() {
  const { t } = useTranslation();
  const { name } = route.useParams();
  const query = useQuery(observedRegion(name));
  const region = query.data;
  return (
    <Page title={region?.title || name} lead={t("regions.one_lead")} actions={<Picker name={name} />}>
      <Stale query={query} title={t("regions.failed")} />
      {region === undefined ? query.error ? null : <Loading /> : <Region region={region} />}
    </Page>
  );
}

/** Switches between regions. */
function Picker({ name }: { name: string }) {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const { data = [] } = useQuery(observedRegions());
  if (data.length < 2) return null;
  return (
    <Select
      aria-label={t("regions.pick")}
      data={data.map((region) => ({ value: region.name, label: region.title || region.name }))}
      value={name}
      onChange={(chosen) => {
        if (chosen) void navigate({ to: "/system/regions/$name", params: { name: chosen } });
      }}
      allowDeselect={false}
      w={200}
    />
  );
}

function Region({ region }: { region: RegionDetail }) {
  const { t } = useTranslation();
  const { last, url } = region;
  const versions = [...new Set(last?.nodes.map((node) => node.version).filter(Boolean))];
  const nodes = last?.nodes.map((node) => node.name).join(", ");
  return (
    <>
      {region.lost ? (
        <Alert color="red" variant="outline" icon={<IconPlugConnectedX aria-hidden />} role="status">
          <RegionUnreachable region={region} />
          <div>{region.lost.said}</div>
          {last ? <div>{t("regions.goes_on")}</div> : null}
        </Alert>
      ) : null}
      <Card
        title={t("regions.state_title")}
        action={
          <OutsideButton href={url} variant="default" size="compact-md">
            {t("regions.portal")}
          </OutsideButton>
        }
      >
        <Facts
          facts={[
            [t("regions.column.state"), <RegionChip key="state" state={region.state} />],
            [t("regions.column.heard"), <Ago key="heard" at={last?.at} focusable />],
            [t("regions.column.nodes"), nodes || "–"],
            [t("regions.version"), versions.join(", ") || "–"],
            [t("regions.quorum"), last ? t(last.quorum ? "regions.has" : "regions.lacks") : "–"],
            [t("regions.faults"), last?.n_faults ?? "–"],
            [t("regions.column.alerts"), <Firing key="alerts" alerts={last?.alerts} />],
          ]}
        />
      </Card>
      <HandedDown handed={region.handed} />
      {last ? (
        <>
          <RegionAlerts region={region} />
          <RegionReceipts receipts={region.receipts} />
        </>
      ) : null}
    </>
  );
}

/** Rules and dashboards that the region gets from here. */
function HandedDown({ handed }: Pick<RegionDetail, "handed">) {
  const { t } = useTranslation();
  if (!handed) return null;
  return (
    <Card title={t("regions.handed")}>
      {handed.trouble === "" ? (
        <p>{t("regions.taken", { count: handed.n_objects })}</p>
      ) : (
        <p>
          {t("regions.not_taken")} {handed.trouble}
        </p>
      )}
      {handed.stays.length > 0 ? (
        <>
          <p>{t("regions.kept")}</p>
          <ul>
            {handed.stays.map((each) => (
              <li key={each}>{each}</li>
            ))}
          </ul>
        </>
      ) : null}
    </Card>
  );
}

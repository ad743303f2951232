/** Chooses this cluster, one of its regions, or all. It is absent on a cluster without regions. */
import { NativeSelect } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { ALL_REGIONS, queryRegions } from "../../api/queryRegions";
import { missingRegionText, WarningLines } from "./RegionWarnings";

interface RegionPickerProps {
  region: string | undefined;
  choose: (region: string | undefined) => void;
}

export function RegionPicker({ region, choose }: RegionPickerProps) {
  const { t } = useTranslation();
  const regions = useQuery(queryRegions()).data?.regions ?? [];
  if (regions.length === 0 && region === undefined) return null;
  const options = [
    { value: "", label: t("graphs.region.own") },
    { value: ALL_REGIONS, label: t("graphs.region.all") },
    ...regions.map(({ name, title }) => ({ value: name, label: title || name })),
  ];
  // A link may name a region that has been deleted since.
  if (region && !options.some(({ value }) => value === region))
    options.push({ value: region, label: region });
  return (
    <NativeSelect
      size="xs"
      maw={210}
      aria-label={t("graphs.region.label")}
      data={options}
      value={region ?? ""}
      onChange={(event) => choose(event.currentTarget.value || undefined)}
    />
  );
}

interface RegionNoticeProps {
  region: string | undefined;
  /** Also names the regions that are known to be left out, where the results have no room for that. */
  withMissing?: boolean;
}

/** Says why the choice cannot be queried, and what would help. */
export function RegionNotice({ region, withMissing = false }: RegionNoticeProps) {
  const { t } = useTranslation();
  const { data } = useQuery(queryRegions());
  if (data === undefined || region === undefined) return null;
  const lines: string[] = [];
  if (region !== ALL_REGIONS || data.regions.length === 0) {
    const chosen = data.regions.find(({ name }) => name === region);
    const obstacle = chosen?.obstacle;
    if (!chosen) lines.push(t("graphs.region.unknown"));
    // The other obstacles only keep it out of a query over all regions.
    if (obstacle === "lost" || obstacle === "token" || obstacle === "slow")
      lines.push(missingRegionText(t, { name: region, obstacle }));
  } else if (data.union !== "ready") {
    lines.push(t(`graphs.region.union.${data.union}`));
  } else if (withMissing) {
    for (const { name, obstacle } of data.regions)
      if (obstacle) lines.push(missingRegionText(t, { name, obstacle }));
  }
  return <WarningLines lines={lines} />;
}

/** Where a graph can be opened in Grafana. */
import { useQuery } from "@tanstack/react-query";
import { address } from "../../api/http";
import { queryRegions, sourceOfRegion } from "../../api/queryRegions";
import { boot } from "../../app/boot";
import { useMayChange } from "../../app/session";
import type { TimeSearch } from "../../app/timeRange";
import { grafanaLink } from "./grafanaLink";

/** `undefined` without Grafana, and for viewers, who have no Explore there. */
export function useGrafanaLink(
  exprs: readonly string[],
  time: TimeSearch,
  region?: string,
): string | undefined {
  const may = useMayChange("dashboard");
  const source = useGrafanaSource(region);
  if (!boot.grafana || !may || exprs.length === 0 || (region && !source)) return undefined;
  return address(grafanaLink(exprs, time, Date.now() / 1000, source));
}

/** The uid of a region's data source. It reads the regions that the page's picker has loaded. */
export function useGrafanaSource(region: string | undefined): string | undefined {
  const { data } = useQuery({ ...queryRegions(), enabled: false });
  return sourceOfRegion(region, data?.regions);
}

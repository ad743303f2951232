/** Where a graph can be opened in Grafana. */
import { address } from "../../api/http";
import { boot } from "../../app/boot";
import { useMayChange } from "../../app/session";
import type { TimeSearch } from "../../app/timeRange";
import { grafanaLink } from "./grafanaLink";

/** `undefined` without Grafana, and for viewers, who have no Explore there. */
export function useGrafanaLink(exprs: readonly string[], time: TimeSearch): string | undefined {
  const may = useMayChange("dashboard");
  if (!boot.grafana || !may || exprs.length === 0) return undefined;
  return address(grafanaLink(exprs, time, Date.now() / 1000));
}

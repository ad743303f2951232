/** Links a graph to Grafana's Explore. */
import { intervalOf, type TimeSearch, usualRanges } from "../../app/timeRange";

/** The portal path that redirects there. `now` is in seconds; `uid` is the data source's. */
export function grafanaLink(
  exprs: readonly string[],
  time: TimeSearch,
  now: number,
  uid = "prometheus",
): string {
  const datasource = { type: "prometheus", uid };
  const span = intervalOf(time, now);
  // Relative times stay relative; instants and `now-1h30m` are passed in milliseconds.
  const moment = (text: string, seconds: number) =>
    /^now(-\d+\D)?$/.test(text) ? text : String(Math.round(seconds * 1000));
  const range = {
    from: moment(time.from ?? `now-${usualRanges[0]}`, span.from),
    to: moment(time.to ?? "now", span.to),
  };
  const queries = exprs.map((expr, at) => ({
    refId: String.fromCharCode("A".charCodeAt(0) + at),
    datasource,
    expr,
    range: true,
  }));
  const panes = { watchkeep: { datasource: datasource.uid, queries, range } };
  return `/grafana/explore?schemaVersion=1&orgId=1&panes=${encodeURIComponent(JSON.stringify(panes))}`;
}

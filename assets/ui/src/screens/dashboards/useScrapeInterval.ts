/** The scrape interval behind a dashboard's `$__interval` and `$__rate_interval`. */
import { useQuery } from "@tanstack/react-query";
import { valuesAt } from "../../api/values";
import { boot } from "../../app/boot";
import type { TimeSearch } from "../../app/timeRange";

/** Slower targets would flatten every graph. Grafana has the same limit, in `src/programs/render/grafana/provisioning.rs`. */
const LONGEST_S = 120;

/**
 * The longest interval of each project. It is measured on `up`, which confined users and wall links may query too.
 * The shortest gap between a target's scrapes is right from its second scrape on, and after missed ones.
 */
function intervalsExpr(step: number): string {
  const gaps = `(timestamp(up) - timestamp(up offset ${step}s) > 0)[5m:${step}s]`;
  return `max by (project) (round(min_over_time(${gaps})) <= ${LONGEST_S})`;
}

/**
 * In seconds: the longest in the project, else in all that the user can see, and at least the cluster's default.
 * `undefined` until it is known.
 */
export function useScrapeInterval(
  project: string | undefined,
  time: TimeSearch,
  region?: string,
): number | undefined {
  const { data, isFetched } = useQuery({
    ...valuesAt(intervalsExpr(boot.scrapeSeconds), time, region),
    refetchInterval: time.to === undefined ? 60_000 : false,
  });
  if (data === undefined) return isFetched ? boot.scrapeSeconds : undefined;
  const own = data.samples.filter(({ labels }) => project !== undefined && labels.project === project);
  const intervals = (own.length > 0 ? own : data.samples).map(({ values }) => Number(values[0]));
  return Math.max(boot.scrapeSeconds, ...intervals);
}

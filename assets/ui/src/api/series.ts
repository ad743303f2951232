/** Range queries to Prometheus within the user's scope, aligned to an even grid. */

import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { type Interval, intervalOf, type TimeSearch } from "../app/timeRange";
import { bucketSeries, type Histogram } from "./buckets";
import { getPrometheus, queryPath, type RegionGaps } from "./prometheus";
import { numberOf } from "./sample";
import type { Labels } from "./types";

interface Measured {
  metric: Labels;
  values?: [number, string][];
  /** Of a native histogram, in place of values. */
  histograms?: Histogram[];
}

interface Matrix extends RegionGaps {
  data: { result: Measured[] };
  /** Nodes whose Prometheus could not be queried. */
  missing?: string[];
}

export interface Series {
  labels: Labels;
  /** Seconds since the epoch; `null` where nothing was measured. Values may be infinite. */
  values: [number, number | null][];
}

export interface Answer extends Interval, RegionGaps {
  series: Series[];
  /** Nodes whose Prometheus did not respond. Data that only they have is missing from `series`. */
  missing: readonly string[];
}

/** A chart cannot usefully show more points. */
const POINTS = 300;
const steps = [
  1, 2, 5, 10, 15, 20, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 14_400, 21_600, 43_200, 86_400,
];

/** The query step: a round number, no finer than the scrape interval or the chart's resolution. */
export function stepOf({ from, to }: Interval, interval: number): number {
  const least = Math.max(interval, (to - from) / POINTS);
  return steps.find((step) => step >= least) ?? Math.ceil(least / 86_400) * 86_400;
}

/** Refetches if the range is relative. Aligning to the step keeps the grid stable and Prometheus' caches useful. */
export const series = (expr: string, time: TimeSearch, step: number, region?: string) =>
  queryOptions({
    queryKey: ["series", expr, time, step, region],
    queryFn: async ({ signal }): Promise<Answer> => {
      const { from, to } = intervalOf(time, Date.now() / 1000);
      const [start, end] = [Math.floor(from / step) * step, Math.floor(to / step) * step];
      const params = { query: expr, start, end, step };
      const {
        data,
        missing = [],
        ...gaps
      } = await getPrometheus<Matrix>(queryPath("query_range", region), params, signal);
      const all = data.result.flatMap(plain).map(({ metric, values = [] }) => ({
        labels: metric,
        values: onGrid(values, start, end, step),
      }));
      return { ...gaps, from: start, to: end, series: all, missing };
    },
    refetchInterval: time.to === undefined ? Math.max(step, 10) * 1000 : false,
    placeholderData: keepPreviousData,
    retry: 1,
  });

/** Converts to plain series. A series that became a native histogram within the range yields both forms. */
function plain({ metric, values, histograms }: Measured): Measured[] {
  const buckets = bucketSeries(histograms ?? []);
  return [
    ...(values || !histograms ? [{ metric, values }] : []),
    ...buckets.map(({ le, values }) => ({ metric: { ...metric, le }, values })),
  ];
}

/** One point a step: where Prometheus has none, or no number, there is a gap. */
export function onGrid(
  values: readonly (readonly [number, string])[],
  start: number,
  end: number,
  step: number,
): [number, number | null][] {
  const known = new Map(values.map(([at, value]) => [Math.round((at - start) / step), numberOf(value)]));
  return Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, at) => [
    start + at * step,
    known.get(at) ?? null,
  ]);
}

/** Names of all metrics that series with these matchers had in a span of time. */
export const metricNames = (matchers: string, time: TimeSearch) =>
  queryOptions({
    queryKey: ["metric-names", matchers, time],
    queryFn: async ({ signal }) => {
      const { from, to } = intervalOf(time, Date.now() / 1000);
      const params = { "match[]": `{${matchers}}`, start: Math.floor(from), end: Math.ceil(to) };
      const response = await getPrometheus<{ data: string[] }>(
        queryPath("label/__name__/values"),
        params,
        signal,
      );
      return response.data;
    },
    // A target that was just added is scraped within seconds.
    refetchInterval: ({ state }) => (state.data?.length ? 300_000 : 5_000),
    placeholderData: keepPreviousData,
    retry: 1,
  });

/** The measured scrape interval in seconds, or the default if there are fewer than two scrapes. */
export const scrapeInterval = (matchers: string, time: TimeSearch) =>
  queryOptions({
    queryKey: ["scrape-interval", matchers, time],
    queryFn: async ({ signal }) => {
      const at = Math.floor(intervalOf(time, Date.now() / 1000).to);
      const params = { query: `up{${matchers}}[15m]`, time: at };
      const { data } = await getPrometheus<Matrix>(queryPath("query"), params, signal);
      return usualDistance(data.result[0]?.values?.map(([at]) => at) ?? []);
    },
    staleTime: 300_000,
    placeholderData: keepPreviousData,
    retry: 1,
  });

const USUAL_S = 15;

/** The median: a missed scrape changes nothing. */
export function usualDistance(times: readonly number[]): number {
  const distances = times.slice(1).map((at, place) => at - (times[place] ?? at));
  distances.sort((a, b) => a - b);
  return Math.max(1, Math.round(distances[distances.length >> 1] ?? USUAL_S));
}

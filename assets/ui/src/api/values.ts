/** Instant queries to Prometheus within the user's scope. */

import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { intervalOf, type TimeSearch } from "../app/timeRange";
import { getPrometheus, queryPath, type RegionGaps } from "./prometheus";
import type { Labels } from "./types";

type Value = [number, string];
interface Histogram {
  count: string;
  sum: string;
}
interface One {
  metric: Labels;
  value?: Value;
  /** Of a range. */
  values?: Value[];
  /** Instead of a value, of a native histogram. */
  histogram?: [number, Histogram];
}
/** One type per result type, so that it works as a discriminated union. */
type Of<Word extends string, Result> = Word extends string ? { resultType: Word; result: Result } : never;
interface Answer extends RegionGaps {
  data: Of<"vector" | "matrix", One[]> | Of<"scalar" | "string", Value>;
  missing?: string[];
}

export interface Sample {
  labels: Labels;
  /** In Prometheus' spelling, with all digits. A range gives several, the oldest first. */
  values: readonly string[];
}

export interface Samples extends RegionGaps {
  samples: Sample[];
  /** Nodes whose Prometheus did not answer. */
  missing: readonly string[];
}

/** At the end of the time range; refetches if that is now. */
export const valuesAt = (expr: string, { from, to }: TimeSearch, region?: string) =>
  queryOptions({
    queryKey: ["values", expr, to, region],
    queryFn: async ({ signal }): Promise<Samples> => {
      const time = to === undefined ? undefined : intervalOf({ from, to }, Date.now() / 1000).to;
      const {
        data,
        missing = [],
        ...gaps
      } = await getPrometheus<Answer>(queryPath("query", region), { query: expr, time }, signal);
      return { ...gaps, samples: samplesOf({ data }), missing };
    },
    refetchInterval: to === undefined ? 15_000 : false,
    placeholderData: keepPreviousData,
    retry: false,
  });

export function samplesOf({ data }: Pick<Answer, "data">): Sample[] {
  if (data.resultType === "scalar" || data.resultType === "string")
    return [{ labels: {}, values: [data.result[1]] }];
  return data.result.map(({ metric, value, values, histogram }) => ({
    labels: metric,
    values: histogram
      ? [`count=${histogram[1].count} sum=${histogram[1].sum}`]
      : (values ?? (value ? [value] : [])).map(([, text]) => text),
  }));
}

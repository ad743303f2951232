/** Queries Prometheus for the options of dashboard variables. */

import { keepPreviousData, queryOptions } from "@tanstack/react-query";
import { intervalOf, type TimeSearch } from "../app/timeRange";
import { pattern } from "../parts/dashboard/json";
import type { Ask } from "../parts/dashboard/variables";
import { getPrometheus, queryPath } from "./prometheus";
import type { Labels } from "./types";
import { samplesOf } from "./values";

interface Names {
  data: string[];
}
type Result = Parameters<typeof samplesOf>[0];

/** The options of a variable, within the user's scope. */
export const choices = (question: string, ask: Ask, time: TimeSearch, region?: string) =>
  queryOptions({
    queryKey: ["choices", question, time, region],
    queryFn: async ({ signal }): Promise<readonly string[]> => {
      const { from, to } = intervalOf(time, Date.now() / 1000);
      const span = { start: Math.floor(from), end: Math.ceil(to) };
      const read = <Answer>(path: string, params: Record<string, string | number | undefined>) =>
        getPrometheus<Answer>(queryPath(path, region), params, signal);
      const values = async (label: string, match?: string) =>
        (await read<Names>(`label/${encodeURIComponent(label)}/values`, { ...span, "match[]": match })).data;
      switch (ask.ask) {
        case "values":
          return values(ask.label, ask.match);
        case "names":
          return (await read<Names>("labels", { ...span, "match[]": ask.match })).data;
        case "metrics": {
          const wanted = pattern(`/${ask.pattern}/`);
          return (await values("__name__")).filter((name) => wanted?.test(name));
        }
        case "result":
          return resultsOf(await read<Result>("query", { query: ask.expr, time: to }), to);
        case "series": {
          if (ask.match === "") return [];
          return (await read<{ data: Labels[] }>("series", { ...span, "match[]": ask.match })).data.map(
            written,
          );
        }
      }
    },
    staleTime: 60_000,
    placeholderData: keepPreviousData,
    retry: false,
  });

/** In Grafana's format, with value and time at the end, because variable regexes rely on the spaces. */
export function resultsOf(result: Result, at: number): string[] {
  const isPlain = result.data.resultType === "scalar" || result.data.resultType === "string";
  return samplesOf(result).map(({ labels, values: [value = ""] }) =>
    isPlain ? value : `${written(labels)} ${value} ${Math.round(at * 1000)}`,
  );
}

/** A series in Prometheus' notation, which variable regexes match against. */
function written({ __name__ = "", ...labels }: Labels): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return `${__name__}{${pairs.join(",")}}`;
}

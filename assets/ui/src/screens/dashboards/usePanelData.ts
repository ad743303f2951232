/** Runs a panel's queries with the user's own scope, as Explore does. */
import { type UseQueryResult, useQueries } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { ALL_REGIONS } from "../../api/queryRegions";
import { series } from "../../api/series";
import { valuesAt } from "../../api/values";
import { boot } from "../../app/boot";
import { type Interval, intervalOf } from "../../app/timeRange";
import { byRegion } from "../../parts/dashboard/byRegion";
import { type Drawn, drawnOf } from "../../parts/dashboard/drawn";
import { withMatchers } from "../../parts/dashboard/filters";
import { type Answered, framesOf, legendWithRegion } from "../../parts/dashboard/frames";
import { type Chosens, inExpr, inText, mentioned } from "../../parts/dashboard/interpolate";
import type { Panel, Query } from "../../parts/dashboard/panel";
import { clockOf, ofClock, panelTime } from "../../parts/dashboard/spans";
import { regionWarnings } from "../../parts/graphs/RegionWarnings";
import { useBoard } from "./board";

export interface PanelData extends Interval {
  /** `undefined` until there is data. */
  drawn: Drawn | undefined;
  error: unknown;
  retry: () => void;
  isBusy: boolean;
  /** Nodes whose Prometheus did not answer. */
  missing: readonly string[];
  /** What is missing from regions. */
  warnings: readonly string[];
  /** The region of its first query, for links. */
  region: string | undefined;
  /** The interpolated expressions, for Explore. */
  exprs: readonly string[];
}

interface QueryRequest {
  query: Query;
  expr: string;
  step: number;
  region: string | undefined;
}

/** `isSeen`: an off-screen panel sends no queries. */
export function usePanelData(panel: Panel, chosens: Chosens, isSeen: boolean): PanelData {
  const { t, i18n } = useTranslation();
  const { time: shared, regionOf, scrape, filters, waiting, names } = useBoard();
  const time = useMemo(() => panelTime(panel, shared), [panel, shared]);
  const span = intervalOf(time, Date.now() / 1000);
  const requests = panel.queries.map((query): QueryRequest => {
    const clock = clockOf(panel, query, span, scrape ?? boot.scrapeSeconds, chosens);
    const expr = withMatchers(inExpr(query.expr, { ...ofClock(clock), ...chosens }), filters);
    const region = regionOf(query.source);
    return { query, expr: region === ALL_REGIONS ? byRegion(expr) : expr, step: clock.step, region };
  });
  const needed = panel.queries.flatMap(({ expr }) => mentioned(expr));
  const enabled = isSeen && scrape !== undefined && !needed.some((name) => waiting.has(name));

  const instants = requests.filter(({ query }) => query.instant);
  const ranges = requests.filter(({ query }) => !query.instant);
  // Retrying does not fix an invalid expression.
  const overTime = useQueries({
    queries: ranges.map(({ expr, step, region }) => ({
      ...series(expr, time, step, region),
      enabled,
      retry: false,
    })),
    combine: combined,
  });
  const atOnce = useQueries({
    queries: instants.map(({ expr, region }) => ({ ...valuesAt(expr, time, region), enabled })),
    combine: combined,
  });

  const exprs = JSON.stringify(requests.map(({ expr, region }) => [expr, region]));
  const title = inText(panel.title, chosens);
  // biome-ignore lint/correctness/useExhaustiveDependencies: `exprs` stands for the queries, answers for what was asked
  const drawn = useMemo(() => {
    if (overTime.answers.length + atOnce.answers.length > 0 && !overTime.some && !atOnce.some)
      return undefined;
    const at = Math.round(Math.min(atOnce.at / 1000, span.to));
    const responses = new Map<Query, Answered>();
    for (const [place, { query }] of ranges.entries()) {
      const response = overTime.answers[place];
      if (response) responses.set(query, response);
    }
    for (const [place, { query }] of instants.entries()) {
      const response = atOnce.answers[place];
      if (response) responses.set(query, { ...response, at });
    }
    // In the order of the queries: stacks and the names of joined columns depend on it.
    const frames = requests.flatMap(({ query, region }) => {
      const response = responses.get(query);
      if (response === undefined) return [];
      const own = query.legend && inText(query.legend, chosens);
      const legend = own && region === ALL_REGIONS ? legendWithRegion(own, response) : own;
      return framesOf({ ...query, legend }, response, panel.queries.length > 1, title, names);
    });
    return drawnOf(panel, frames, chosens, i18n.language);
  }, [overTime.answers, atOnce.answers, atOnce.at, panel, chosens, exprs, title, names, i18n.language]);

  // An answer ends at a multiple of its step: a coarse one would cut the newest points off the others.
  const [last] = overTime.answers.filter((response) => response !== undefined).sort((a, b) => b.to - a.to);
  const results = [...overTime.answers, ...atOnce.answers];
  const warnings = [...ranges, ...instants].flatMap(({ region }, at) =>
    regionWarnings(t, region, results[at]),
  );
  return {
    drawn,
    from: last?.from ?? span.from,
    to: last?.to ?? span.to,
    error: overTime.error ?? atOnce.error,
    retry: () => {
      overTime.retry();
      atOnce.retry();
    },
    isBusy: overTime.isOld || atOnce.isOld,
    missing: [...new Set(results.flatMap((response) => response?.missing ?? []))],
    warnings: [...new Set(warnings)],
    region: requests[0]?.region,
    exprs: requests.map(({ expr }) => expr),
  };
}

function combined<Data>(queries: UseQueryResult<Data>[]) {
  return {
    answers: queries.map(({ data }) => data),
    some: queries.some(({ data }) => data !== undefined),
    /** Milliseconds since the epoch. */
    at: Math.max(0, ...queries.map(({ dataUpdatedAt }) => dataUpdatedAt)),
    error: queries.find(({ error }) => error !== null)?.error ?? null,
    isOld: queries.some(({ isPlaceholderData }) => isPlaceholderData),
    retry: () => {
      for (const query of queries) if (query.error) void query.refetch();
    },
  };
}

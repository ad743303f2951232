/** The values of all variables: from the URL, the saved dashboard, or Prometheus. */
import { useQueries, useQueryClient } from "@tanstack/react-query";
import { useMemo, useRef } from "react";
import { useTranslation } from "react-i18next";
import { choices } from "../../api/choices";
import { intervalOf, type TimeSearch } from "../../app/timeRange";
import { type Picked, type Settled, settle } from "../../parts/dashboard/choices";
import { clockOf, ofClock } from "../../parts/dashboard/spans";
import { askOf, type Variable } from "../../parts/dashboard/variables";
import type { Board } from "./board";

const whole = { interval: undefined, points: undefined };

export interface Variables extends Settled {
  /** The first failed query's error. */
  error: unknown;
}

export function useVariables(
  variables: readonly Variable[],
  picked: Picked,
  time: TimeSearch,
  scrape: number,
  regionOf: Board["regionOf"],
): Variables {
  const { t } = useTranslation();
  const client = useQueryClient();
  /** Results for the previous time range, kept until new ones arrive. */
  const before = useRef(new Map<string, readonly string[]>());
  const optionsOf = (question: string, source?: string) =>
    choices(question, askOf(question), time, regionOf(source));
  const found = (question: string, source?: string) => {
    const id = JSON.stringify([question, regionOf(source)]);
    const state = client.getQueryState<readonly string[]>(optionsOf(question, source).queryKey);
    if (state?.data) before.current.set(id, state.data);
    // A failed query must not block its dependants.
    return state?.data ?? before.current.get(id) ?? (state?.status === "error" ? [] : undefined);
  };
  const span = intervalOf(time, Date.now() / 1000);
  const clock = ofClock(clockOf(whole, whole, span, scrape, {}));
  const settled = settle(variables, picked, found, clock, { all: t("dashboards.all") });
  // A result re-renders the page, which starts the queries that waited for it. The data is read above, so the hook must
  // be told to track more than errors.
  const requests = settled.questions.map(({ question, source }) => ({
    ...optionsOf(question, source),
    notifyOnChangeProps: "all" as const,
  }));
  const queries = useQueries({ queries: requests });
  const error = queries.find((query) => query.error)?.error ?? null;
  const key = JSON.stringify([settled.chosens, settled.options, [...settled.waiting]]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: `key` says all of it
  return useMemo(() => ({ ...settled, error }), [key, error]);
}

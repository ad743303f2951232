/**
 * The graphs of one scraped address, most useful first, or a hint on how to get some. The time range is kept in the
 * URL.
 */

import { Button, Select } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import type { RequestGraphs } from "../../api/monitors";
import { metricNames, scrapeInterval, stepOf } from "../../api/series";
import type { Labels } from "../../api/types";
import { valuesAt } from "../../api/values";
import { useMayChangeThis } from "../../app/session";
import { fixed, intervalOf, type TimeSearch } from "../../app/timeRange";
import { Loading } from "../Loading";
import { ButtonLink } from "../links";
import { writeMatcher } from "../matchers";
import { Stale } from "../Stale";
import { offerOfMetric } from "./anyMetric";
import { Graph } from "./Graph";
import style from "./Graphs.module.css";
import { matchingDashboard } from "./matching";
import { offersOf } from "./offers";
import { TimeRange } from "./TimeRange";

export interface GraphSearch extends TimeSearch {
  /** One more graph, of this metric. */
  metric?: string | undefined;
}

interface AddressGraphsProps {
  /** The labels of its series. */
  labels: Labels;
  /** Selects its series; by default made of the labels. */
  matchers?: string;
  /** Those of an application come first. */
  requests?: RequestGraphs | null | undefined;
  search: GraphSearch;
  change: (search: GraphSearch) => void;
}

/** The number of graphs shown at first, so that the content below stays close. */
const FIRST = 3;
/** What tells the series of one address from all others. */
const identity = ["instance", "job", "project"];

export function AddressGraphs({ labels, matchers: given, requests, search, change }: AddressGraphsProps) {
  const { t } = useTranslation();
  const { from, to, metric } = search;
  const matchers =
    given ??
    identity
      .flatMap((name) => (labels[name] ? [writeMatcher({ name, op: "=", value: labels[name] })] : []))
      .join(",");
  // Its first minutes would be a sliver at the end of the usual hour.
  const [hasChosen, setHasChosen] = useState(false);
  const earlier = useQuery({
    ...valuesAt(`count(last_over_time(up{${matchers}}[45m] offset 15m))`, {}),
    refetchInterval: false,
  });
  const isNew = !hasChosen && earlier.data?.samples.length === 0;
  const time = useMemo(() => ({ from: from ?? (isNew ? "now-15m" : undefined), to }), [from, to, isNew]);
  const names = useQuery(metricNames(matchers, time));
  const interval = useQuery(scrapeInterval(matchers, time));
  const { offers, machine } = useMemo(() => offersOf(names.data ?? [], requests), [names.data, requests]);
  const own = useMemo(
    () => (metric ? offerOfMetric(metric, names.data ?? []) : undefined),
    [metric, names.data],
  );
  const scraped = interval.data ?? (interval.error ? 15 : undefined);
  const ready = names.data !== undefined && scraped !== undefined && !earlier.isPending;
  const [showsAll, setShowsAll] = useState(false);
  const dashboard = matchingDashboard(names.data ?? []);
  const pickedOf = (label: string) => (labels[label] ? [labels[label]] : undefined);
  const mayAddRule = useMayChangeThis("rule-group", { project: labels.project ?? "" });
  const graph = {
    ruleScope: mayAddRule ? { project: labels.project } : undefined,
    matchers,
    time,
    interval: scraped ?? 0,
    step: stepOf(intervalOf(time, Date.now() / 1000), scraped ?? 0),
    zoom: (from: number, to: number) => change({ ...fixed({ from, to }, Date.now() / 1000), metric }),
  };

  return (
    <>
      <div className={style.bar}>
        <TimeRange
          time={time}
          change={(next) => {
            setHasChosen(true);
            change({ ...next, metric });
          }}
        />
        <Select
          size="xs"
          w={210}
          aria-label={t("graphs.any")}
          placeholder={t("graphs.any")}
          searchable
          clearable
          clearButtonProps={{ "aria-label": t("action.clear") }}
          limit={100}
          nothingFoundMessage={t("form.nothing_found")}
          data={
            metric && !names.data?.includes(metric) ? [metric, ...(names.data ?? [])] : (names.data ?? [])
          }
          value={metric ?? null}
          onChange={(value) => change({ from, to, metric: value ?? undefined })}
        />
        {dashboard ? (
          <ButtonLink
            to="/dashboards/built-in/$name"
            params={{ name: dashboard }}
            search={{ ...time, "var-project": pickedOf("project"), "var-instance": pickedOf("instance") }}
            size="compact-sm"
            variant="subtle"
          >
            {t("graphs.dashboard")}
          </ButtonLink>
        ) : null}
      </div>
      <Stale query={names} title={t("graphs.names_failed")} />
      {ready ? (
        <>
          <div className={style.grid}>
            {own ? <Graph key={metric} offer={own} {...graph} /> : null}
            {offers.slice(0, showsAll ? undefined : FIRST).map((offer) => (
              <Graph key={JSON.stringify(offer.title)} offer={offer} {...graph} />
            ))}
          </div>
          {showsAll || offers.length <= FIRST ? null : (
            <Button variant="subtle" size="compact-sm" mt={6} onClick={() => setShowsAll(true)}>
              {t("graphs.more", { count: offers.length - FIRST })}
            </Button>
          )}
          {machine || (names.data?.length && given) || names.data?.includes("probe_success") ? null : (
            <p className={style.hint}>{t(names.data?.length ? "graphs.no_machine" : "graphs.no_data")}</p>
          )}
        </>
      ) : names.error ? null : (
        <Loading rows={8} />
      )}
    </>
  );
}

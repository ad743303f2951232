/** Graphs of everything in a project, over the time range in the URL. Renders nothing without data. */
import { useQuery } from "@tanstack/react-query";
import { getRouteApi } from "@tanstack/react-router";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { metricNames, scrapeInterval, stepOf } from "../../api/series";
import { fixed, intervalOf, type TimeSearch } from "../../app/timeRange";
import { Card } from "../../parts/Card";
import { fleetOffers } from "../../parts/graphs/fleetOffers";
import { Graph } from "../../parts/graphs/Graph";
import style from "../../parts/graphs/Graphs.module.css";
import { TimeRange } from "../../parts/graphs/TimeRange";
import { Loading } from "../../parts/Loading";
import { writeMatcher } from "../../parts/matchers";
import { Stale } from "../../parts/Stale";

const route = getRouteApi("/projects/$id");
/** The default scrape interval. */
const USUAL_S = 15;

export default function ProjectGraphs({ project }: { project: string }) {
  const { t } = useTranslation();
  const { from, to } = route.useSearch();
  const navigate = route.useNavigate();
  const time = useMemo(() => ({ from, to }), [from, to]);
  const matchers = writeMatcher({ name: "project", op: "=", value: project });
  const names = useQuery(metricNames(matchers, time));
  const intervalQuery = useQuery(scrapeInterval(matchers, time));
  const offers = useMemo(() => fleetOffers(names.data ?? []), [names.data]);
  const interval = intervalQuery.data ?? (intervalQuery.error ? USUAL_S : undefined);
  const ready = names.data !== undefined && interval !== undefined;
  // A user who chose a range is told that it has no data.
  if (offers.length === 0 && from === undefined && !names.error) return null;
  const change = (next: TimeSearch) =>
    void navigate({ to: ".", search: (before) => ({ ...before, from: next.from, to: next.to }) });
  return (
    <Card title={t("projects.graphs")}>
      <div className={style.bar}>
        <TimeRange time={time} change={change} />
      </div>
      <Stale query={names} title={t("graphs.names_failed")} />
      {ready ? (
        <div className={style.grid}>
          {offers.map((offer) => (
            <Graph
              key={offer.needs.join()}
              offer={offer}
              matchers={matchers}
              time={time}
              interval={interval}
              step={stepOf(intervalOf(time, Date.now() / 1000), interval)}
              zoom={(start, end) => change(fixed({ from: start, to: end }, Date.now() / 1000))}
            />
          ))}
        </div>
      ) : names.error ? null : (
        <Loading rows={8} />
      )}
      {ready && offers.length === 0 ? <p className={style.hint}>{t("graphs.nothing")}</p> : null}
    </Card>
  );
}

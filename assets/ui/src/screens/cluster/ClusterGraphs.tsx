/** Every node's memory, samples and disk, over the time range in the URL. */
import { useQuery } from "@tanstack/react-query";
import { getRouteApi } from "@tanstack/react-router";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { scrapeInterval, stepOf } from "../../api/series";
import { fixed, intervalOf, type TimeSearch } from "../../app/timeRange";
import { Card } from "../../parts/Card";
import { Graph } from "../../parts/graphs/Graph";
import style from "../../parts/graphs/Graphs.module.css";
import { TimeRange } from "../../parts/graphs/TimeRange";
import { Loading } from "../../parts/Loading";
import { offers, own } from "./graphs";

const route = getRouteApi("/system/cluster");
/** The default scrape interval. */
const USUAL_S = 15;

export default function ClusterGraphs() {
  const { t } = useTranslation();
  const { from, to } = route.useSearch();
  const navigate = route.useNavigate();
  const time = useMemo(() => ({ from, to }), [from, to]);
  const intervalQuery = useQuery(scrapeInterval(own, time));
  const interval = intervalQuery.data ?? (intervalQuery.error ? USUAL_S : undefined);
  const change = (next: TimeSearch) =>
    void navigate({ to: ".", search: (before) => ({ ...before, from: next.from, to: next.to }) });
  return (
    <Card title={t("cluster.graphs")}>
      <div className={style.bar}>
        <TimeRange time={time} change={change} />
      </div>
      {interval === undefined ? (
        <Loading rows={6} />
      ) : (
        <div className={style.grid}>
          {offers.map((offer) => (
            <Graph
              key={JSON.stringify(offer.title)}
              offer={offer}
              matchers={own}
              time={time}
              interval={interval}
              step={stepOf(intervalOf(time, Date.now() / 1000), interval)}
              zoom={(start, end) => change(fixed({ from: start, to: end }, Date.now() / 1000))}
            />
          ))}
        </div>
      )}
    </Card>
  );
}

/** The graph of any expression over a span of time. */

import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useInstanceNames } from "../../api/instanceNames";
import { series, stepOf } from "../../api/series";
import type { Labels } from "../../api/types";
import { intervalOf, type TimeSearch } from "../../app/timeRange";
import type { ChartProps } from "../chart/Chart";
import { namesOf, withNames } from "../chart/names";
import { Loading } from "../Loading";
import { Stale } from "../Stale";
import { Drawing } from "./Drawing";
import { unitOfExpr } from "./exprUnit";
import { RegionWarnings } from "./RegionWarnings";

interface ExprGraphProps extends Omit<ChartProps, "lines" | "from" | "to" | "unit"> {
  expr: string;
  time: TimeSearch;
  region?: string | undefined;
  /** The line's name, for an expression with a single series. */
  name?: string;
  /** Filters the series; all are shown if none matches. */
  only?: (labels: Labels) => boolean;
}

/** The line limit. */
const MOST = 100;
/** Nobody scrapes much more often. */
const FINEST_S = 5;

export default function ExprGraph({ expr, time, region, name, only, title, ...chart }: ExprGraphProps) {
  const { t } = useTranslation();
  const step = stepOf(intervalOf(time, Date.now() / 1000), FINEST_S);
  // Retrying does not fix an invalid expression.
  const query = useQuery({ ...series(expr, time, step, region), retry: false });
  const machines = useInstanceNames(name === undefined && region === undefined);
  const lines = useMemo(() => {
    const all = query.data?.series ?? [];
    const meant = only ? all.filter(({ labels }) => only(labels)) : all;
    const shown = meant.length > 0 ? meant : all;
    const names = namesOf(
      withNames(
        shown.map(({ labels }) => labels),
        machines,
      ),
    );
    return shown.map(({ values }, at) => ({ name: name ?? names[at] ?? "", values }));
  }, [query.data, name, only, machines]);
  return (
    <div aria-busy={query.isPlaceholderData || undefined}>
      <Stale query={query} title={t("graphs.failed", { title })} />
      <RegionWarnings region={region} gaps={query.data} />
      {query.data === undefined ? (
        query.error ? null : (
          <Loading rows={6} />
        )
      ) : (
        <Drawing
          title={title}
          lines={lines}
          most={MOST}
          missing={query.data.missing}
          from={query.data.from}
          to={query.data.to}
          unit={unitOfExpr(expr)}
          {...chart}
        />
      )}
    </div>
  );
}

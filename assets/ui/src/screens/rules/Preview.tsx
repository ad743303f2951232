/** What the rule would have done with recent data; debounced. */

import { Alert, SegmentedControl } from "@mantine/core";
import { IconInfoCircle } from "@tabler/icons-react";
import type { UseQueryResult } from "@tanstack/react-query";
import { Suspense, useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useInstanceNames } from "../../api/instanceNames";
import type { PreviewRange, Preview as Tried } from "../../api/types";
import { Card } from "../../parts/Card";
import { LazyChart } from "../../parts/chart/LazyChart";
import { namesOf, withNames } from "../../parts/chart/names";
import type { Unit } from "../../parts/chart/unit";
import { Empty } from "../../parts/Empty";
import { unitOfExpr } from "../../parts/graphs/exprUnit";
import { Loading } from "../../parts/Loading";
import { duration } from "../../parts/number";
import { useProblemText } from "../../parts/problemText";
import { watched } from "../../parts/threshold";
import style from "./Rules.module.css";

const ranges = ["6h", "24h", "7d"] as const;

interface PreviewProps {
  query: UseQueryResult<Tried>;
  range: PreviewRange;
  setRange: (range: PreviewRange) => void;
  /** The expression to preview; may be empty. */
  expr: string;
  /** Overrides the unit inferred from the expression. */
  unit?: Unit | undefined;
  alerting: boolean;
  moveThreshold?: ((value: number) => void) | undefined;
}

export function Preview({ query, range, setRange, expr, unit, alerting, moveThreshold }: PreviewProps) {
  const { t } = useTranslation();
  const problem = useProblemText(query.error);
  return (
    <Card
      title={t("rules.preview.title")}
      action={
        <SegmentedControl
          size="xs"
          aria-label={t("rules.preview.range")}
          value={range}
          onChange={(value) => setRange(value as PreviewRange)}
          data={ranges.map((value) => ({ value, label: t(`rules.preview.ranges.${value}`) }))}
        />
      }
    >
      {expr.trim() === "" ? (
        <Empty
          icon={IconInfoCircle}
          title={t("rules.preview.nothing")}
          text={t("rules.preview.nothing_text")}
        />
      ) : (
        <div aria-busy={query.isFetching}>
          {query.error ? (
            <Alert color="red" variant="outline" role="status" title={t("rules.preview.failed")}>
              {problem}
            </Alert>
          ) : null}
          {query.data ? (
            <Shown
              tried={query.data}
              expr={expr}
              unit={unit}
              alerting={alerting}
              moveThreshold={moveThreshold}
            />
          ) : query.error ? null : (
            <Loading rows={8} />
          )}
        </div>
      )}
    </Card>
  );
}

interface ShownProps extends Pick<PreviewProps, "expr" | "unit" | "alerting" | "moveThreshold"> {
  tried: Tried;
}

function Shown({ tried, expr, unit, alerting, moveThreshold }: ShownProps) {
  const { t } = useTranslation();
  const machines = useInstanceNames();
  const lines = useMemo(() => {
    const names = namesOf(
      withNames(
        tried.series.map(({ labels }) => labels),
        machines,
      ),
    );
    return tried.series.map(({ values }, at) => ({ name: names[at] ?? "", values }));
  }, [tried, machines]);
  const title = t("rules.preview.figure", { count: tried.n_series });
  return (
    <>
      {alerting ? <Verdict tried={tried} /> : null}
      {tried.warnings.map((warning) => (
        <p key={warning.text} className={style.warning}>
          {warning.code === "prometheus"
            ? warning.text
            : t(`rules.preview.warning.${warning.code}`, {
                value: warning.value,
                defaultValue: warning.text,
              })}
        </p>
      ))}
      {lines.length === 0 ? (
        <Empty title={t("rules.preview.no_series")} text={t("rules.preview.no_series_text")} />
      ) : (
        <div className={style.chart}>
          <Suspense fallback={<Loading rows={8} />}>
            <LazyChart
              title={title}
              lines={lines}
              from={tried.from_s}
              to={tried.to_s}
              unit={unit ?? unitOfExpr(tried.threshold ? watched(expr).expr : expr)}
              threshold={tried.threshold?.value}
              above={tried.threshold?.op.startsWith(">") ?? true}
              spans={tried.firings}
              moveThreshold={tried.threshold ? moveThreshold : undefined}
            />
          </Suspense>
        </div>
      )}
      <p className={style.help}>
        {tried.n_series > tried.series.length
          ? t("rules.preview.top", { shown: tried.series.length, count: tried.n_series })
          : null}{" "}
        {tried.threshold && moveThreshold ? t("rules.preview.drag") : null}
      </p>
    </>
  );
}

/** How often, where, how long, and now. */
function Verdict({ tried }: { tried: Tried }) {
  const { t, i18n } = useTranslation();
  return (
    <>
      <p className={style.verdict} role="status">
        {tried.n_firings === 0
          ? t("rules.preview.never")
          : t("rules.preview.times", {
              count: tried.n_firings,
              series: t("rules.preview.series", { count: tried.n_series_fired }),
              longest: duration(tried.longest_s, i18n.language),
            })}
      </p>
      <div className={style.numbers}>
        <span className={style.number} data-bad={tried.firing_now > 0 || undefined}>
          <b>{tried.firing_now}</b>
          {t("rules.preview.firing_now")}
        </span>
        <span className={style.number}>
          <b>{tried.pending_now}</b>
          {t("rules.preview.pending_now")}
        </span>
        <span className={style.number}>
          <b>{tried.n_firings}</b>
          {t("rules.preview.fired")}
        </span>
      </div>
    </>
  );
}

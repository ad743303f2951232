/** How many alerts fired over a span of time. */
import { Suspense } from "react";
import { useTranslation } from "react-i18next";
import { stepOf } from "../../api/series";
import { intervalOf, type TimeSearch } from "../../app/timeRange";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { LazyExprGraph } from "../../parts/graphs/LazyExprGraph";
import { Loading } from "../../parts/Loading";
import { scopeMatchers } from "../../parts/matchers";

export function AlertTrend({ title, time }: { title: string; time: TimeSearch }) {
  const { t } = useTranslation();
  const scope = scopeMatchers(useScope());
  // Over each whole step, or a short alert could fall between two points.
  const step = stepOf(intervalOf(time, Date.now() / 1000), 60);
  const firing = `present_over_time(ALERTS{${['alertstate="firing"', ...scope].join(",")}}[${step}s])`;
  // Zero while nothing fires, and a gap while nothing was measured.
  const count = `count(${firing}) or 0 * count(up{${scope.join(",")}})`;
  return (
    <Card>
      <Suspense fallback={<Loading rows={4} />}>
        <LazyExprGraph title={title} expr={count} name={t("home.stat.alerts")} time={time} height={150} />
      </Suspense>
    </Card>
  );
}

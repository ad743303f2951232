/** The lower half of the overview, loaded after the upper: the alerts of the last day, and the busiest machines. */

import { Suspense } from "react";
import { useTranslation } from "react-i18next";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { LazyExprGraph } from "../../parts/graphs/LazyExprGraph";
import { Loading } from "../../parts/Loading";
import { scopeMatchers } from "../../parts/matchers";
import { Machines } from "./Machines";

const DAY = { from: "now-24h" };

export default function Trends() {
  const { t } = useTranslation();
  const scope = scopeMatchers(useScope());
  // Zero while nothing fires, and a gap while nothing was measured.
  const count = `count(ALERTS{${['alertstate="firing"', ...scope].join(",")}}) or 0 * count(up{${scope.join(",")}})`;
  return (
    <>
      <Card>
        <Suspense fallback={<Loading rows={4} />}>
          <LazyExprGraph
            title={t("home.trend")}
            expr={count}
            name={t("home.stat.alerts")}
            time={DAY}
            height={150}
          />
        </Suspense>
      </Card>
      <Machines />
    </>
  );
}

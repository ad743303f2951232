/** One graph of an address: queries its curves and draws them together. */

import { Tooltip } from "@mantine/core";
import { IconBellPlus } from "@tabler/icons-react";
import { type UseQueryResult, useQueries } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { useInstanceNames } from "../../api/instanceNames";
import { type Answer, series } from "../../api/series";
import type { Labels } from "../../api/types";
import type { TimeSearch } from "../../app/timeRange";
import type { Line } from "../chart/lines";
import { type InstanceNames, namesOf, withNames } from "../chart/names";
import { Loading } from "../Loading";
import { IconLink } from "../links";
import { Stale } from "../Stale";
import { Drawing } from "./Drawing";
import style from "./Graphs.module.css";
import { type Curve, type Offer, selectOf, windowOf } from "./offer";
import { useGrafanaLink } from "./useGrafanaLink";

interface GraphProps {
  offer: Offer;
  matchers: string;
  time: TimeSearch;
  /** The scrape interval and the step, in seconds. */
  interval: number;
  step: number;
  zoom: (from: number, to: number) => void;
  /** Set where the viewer may add a rule about it. */
  ruleScope?: { project: string | undefined } | undefined;
}

/** The line limit; the highest lines are kept. */
const MOST = 20;
/** In seconds. */
const RULE_WINDOW = 300;

export function Graph({ offer, matchers, time, interval, step, zoom, ruleScope }: GraphProps) {
  const { t } = useTranslation();
  const curves = useMemo(
    () => offer.curves(selectOf(matchers, windowOf(interval, step))),
    [offer, matchers, interval, step],
  );
  const { answers, failed } = useQueries({
    queries: curves.map(({ expr }) => series(expr, time, step)),
    combine,
  });
  const machines = useInstanceNames();
  const lines = useMemo(() => linesOf(t, curves, answers, machines), [t, curves, answers, machines]);
  const exprs = curves.map(({ expr }) => expr);
  const inGrafana = useGrafanaLink(exprs, time);
  const title = "known" in offer.title ? t(`graphs.of.${offer.title.known}`) : offer.title.metric;
  const first = answers.find((response) => response !== undefined);
  const missing = [...new Set(answers.flatMap((response) => response?.missing ?? []))];
  return (
    <div className={style.graph}>
      {failed ? <Stale query={failed} title={t("graphs.failed", { title })} /> : null}
      {first === undefined ? (
        failed ? null : (
          <Loading rows={6} />
        )
      ) : (
        <Drawing
          title={title}
          lines={lines}
          most={MOST}
          missing={missing}
          from={first.from}
          to={first.to}
          unit={offer.unit}
          height={230}
          sync="graphs"
          zoom={zoom}
          inGrafana={inGrafana}
          action={
            ruleScope ? (
              <NewRule line={lines[0]} offer={offer} matchers={matchers} interval={interval} {...ruleScope} />
            ) : null
          }
        />
      )}
    </div>
  );
}

interface NewRuleProps extends Pick<GraphProps, "offer" | "matchers" | "interval"> {
  project: string | undefined;
  line: Line | undefined;
}

function NewRule({ offer, matchers, interval, project, line }: NewRuleProps) {
  const { t } = useTranslation();
  // A rule's window does not depend on the time range that is shown.
  const drawn = offer.curves(selectOf(matchers, windowOf(interval, RULE_WINDOW)))[0]?.expr ?? "";
  // Without a comparison it would fire at once.
  const highest = (line?.values ?? []).reduce((most, [, value]) => Math.max(most, value ?? 0), 0);
  const expr = `${/ (or|and|unless) /.test(drawn) ? `(${drawn})` : drawn} > ${Number(highest.toPrecision(3))}`;
  return (
    <Tooltip label={t("graphs.new_rule")}>
      <IconLink to="/rules/new" search={{ project, expr }} aria-label={t("graphs.new_rule")}>
        <IconBellPlus size={17} aria-hidden />
      </IconLink>
    </Tooltip>
  );
}

function combine(queries: UseQueryResult<Answer>[]) {
  return {
    answers: queries.map(({ data }) => data),
    failed: queries.find(({ error }) => error !== null),
  };
}

function linesOf(
  t: TFunction,
  curves: readonly Curve[],
  responses: readonly (Answer | undefined)[],
  machines: InstanceNames,
): Line[] {
  return curves.flatMap((curve, at) => {
    const found = responses[at]?.series ?? [];
    const names = namesIn(
      t,
      curve,
      withNames(
        found.map(({ labels }) => labels),
        machines,
      ),
    );
    const colour = found.length === 1 && !curve.by ? at : undefined;
    return found.map(({ values }, place) => ({ name: names[place] ?? "", colour, values }));
  });
}

function namesIn(t: TFunction, { name, by }: Curve, labels: readonly Labels[]): string[] {
  const own = by ? labels.map((set) => by.map((label) => set[label]).find(Boolean) ?? "") : undefined;
  if (name === undefined && own === undefined && labels.length === 1) return [t("graphs.value")];
  if (name === undefined) return own ?? namesOf(labels);
  const word = t(`graphs.line.${name}`);
  return labels.map((_, at) => (own?.[at] ? t("graphs.line_of", { of: own[at], name: word }) : word));
}

/** A rule's current state, its series, the last hours, and who it notifies. */

import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import { observedRules, preview } from "../../api/rules";
import type { ActiveSeries, ObservedRule, PreviewRange, Rule } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { SeverityChip } from "../../parts/Chip";
import { distinguishingLabels } from "../../parts/distinguishingLabels";
import { Facts } from "../../parts/Facts";
import { LabelChips } from "../../parts/Labels";
import { TextLink } from "../../parts/links";
import { humanNumber } from "../../parts/number";
import panel from "../../parts/Panel.module.css";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";
import { thresholdLast, watched } from "../../parts/threshold";
import { WhoGetsCard } from "../recipients/lazy";
import { Preview } from "./Preview";
import { RuleExceptions } from "./RuleExceptions";
import { RuleStateChip } from "./RuleStateChip";
import style from "./Rules.module.css";
import { findsNothing } from "./sentence";
import { WhoGets } from "./WhoGets";

/** Labels already shown for the rule, or the same across a project. */
const commonLabels =
  "alertname severity cluster project department owner system module environment job".split(" ");
/** The number of series listed; the rest are on the alerts page. */
const LISTED = 100;

interface RuleNowProps {
  rule: Rule;
  project: string;
  group: string;
  index: number;
}

export function RuleNow({ rule, project, group, index }: RuleNowProps) {
  const { t } = useTranslation();
  const [range, setRange] = useState<PreviewRange>("24h");
  const query = useQuery(observedRules({}, { group, limit: 1000 }));
  const seen = query.data?.items.find((each) => each.group === group && each.index === index);
  const alerting = rule.alert != null;
  const tried = useQuery(
    preview({
      project,
      expr: alerting ? thresholdLast(rule.expr) : rule.expr,
      for: rule.for ?? "",
      keep_firing_for: rule.keep_firing_for ?? "",
      range,
      alert: rule.alert ?? "",
      severity: rule.labels?.severity ?? "",
    }),
  );
  return (
    <>
      <Stale query={query} title={t("rules.failed")} />
      <div className={style.columns}>
        <div className={style.column}>
          <Card title={t("rules.tab.now")}>
            {findsNothing(rule.expr, tried.data) ? (
              <p className={style.warning}>{t("rules.finds_nothing")}</p>
            ) : null}
            <StateFacts seen={seen} alerting={alerting} severity={rule.labels?.severity ?? ""} />
            <h3 className={panel.section}>{t("rules.condition.expression")}</h3>
            <pre className={style.code}>{rule.expr}</pre>
            <TextLink size="sm" to="/explore" search={{ e: [watched(rule.expr).expr] }}>
              {t("rules.explore")}
            </TextLink>
          </Card>
          {rule.alert ? <RuleExceptions alert={rule.alert} expr={rule.expr} project={project} /> : null}
          {seen && seen.active.length > 0 ? (
            <Card title={t("rules.active", { count: seen.active.length })} flush>
              <ActiveTable active={seen.active.slice(0, LISTED)} />
            </Card>
          ) : null}
          {alerting && project ? <WhoGetsCard subject={`rule-group/${group}/${rule.alert}`} /> : null}
          {alerting && seen ? (
            <Card title={t("rules.who.now")}>
              <WhoGets audiences={seen.audiences} />
            </Card>
          ) : null}
        </div>
        <Preview query={tried} range={range} setRange={setRange} expr={rule.expr} alerting={alerting} />
      </div>
    </>
  );
}

interface StateFactsProps {
  seen: ObservedRule | undefined;
  alerting: boolean;
  severity: string;
}

function StateFacts({ seen, alerting, severity }: StateFactsProps) {
  const { t } = useTranslation();
  // A new rule has no state before its first evaluation.
  if (seen === undefined || !seen.last_evaluation) return <p className={style.help}>{t("rules.not_seen")}</p>;
  return (
    <>
      {seen.last_error ? (
        <p className={style.error} role="alert">
          {seen.last_error}
        </p>
      ) : null}
      <Facts
        facts={[
          ...(alerting
            ? ([
                [t("rules.column.state"), <RuleStateChip key="state" state={seen.state} />],
                [t("rules.column.severity"), <SeverityChip key="severity" severity={severity} />],
                [t("rules.column.fired"), t("rules.fired", { week: seen.fired_7d, month: seen.fired_30d })],
              ] as [string, ReactNode][])
            : []),
          [t("rules.column.evaluated"), <Ago key="evaluated" at={seen.last_evaluation} focusable />],
          ...(seen.by ? ([[t("resource.by"), seen.by]] as [string, ReactNode][]) : []),
        ]}
      />
    </>
  );
}

function ActiveTable({ active }: { active: ActiveSeries[] }) {
  const { t } = useTranslation();
  const apart = distinguishingLabels(active.map(({ labels }) => labels));
  return (
    <Table
      label={t("rules.tab.now")}
      head={
        <tr>
          <th>{t("rules.column.state")}</th>
          <th>{t("rules.column.series")}</th>
          <th>{t("rules.column.since")}</th>
          <th data-number>{t("rules.column.value")}</th>
        </tr>
      }
    >
      {active.map((each) => (
        <tr key={each.fingerprint}>
          <td>
            <Link to="/alerts/$fingerprint" params={{ fingerprint: each.fingerprint }} className={cells.link}>
              <RuleStateChip state={each.state} />
            </Link>
          </td>
          <td>
            <LabelChips labels={each.labels} without={commonLabels} first={apart} most={4} />
          </td>
          <td data-quiet data-nowrap>
            <Ago at={each.active_at} />
          </td>
          <td data-number>{humanNumber(each.value)}</td>
        </tr>
      ))}
    </Table>
  );
}

/** What an alert is about, as a graph: its series, the threshold, the time it fired; and its rule. */
import { Group } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useCallback, useMemo } from "react";
import { useTranslation } from "react-i18next";
import { observedRules, ruleGroup } from "../../api/rules";
import type { Alert, Labels } from "../../api/types";
import { Fold } from "../../parts/Fold";
import ExprGraph from "../../parts/graphs/ExprGraph";
import { useGrafanaLink } from "../../parts/graphs/useGrafanaLink";
import { TextLink } from "../../parts/links";
import panel from "../../parts/Panel.module.css";
import { watched } from "../../parts/threshold";
import style from "./Alerts.module.css";
import { aroundOf, beganOf, exprOf, isOf, ruleOf } from "./origin";

interface AlertGraphProps {
  alert: Alert;
  /** It does not fire any more. */
  over: boolean;
}

/** The limit when searching rules by the alert's name. */
const RULES = 200;

export default function AlertGraph({ alert, over }: AlertGraphProps) {
  const { t } = useTranslation();
  const rules = useQuery(observedRules({}, { q: alert.name, limit: RULES }));
  const rule = ruleOf(alert, rules.data?.items ?? []);
  const carried = exprOf(alert.generator_url) ?? rule?.shared?.expr;
  // A pending alert has no generator link yet.
  const group = useQuery({
    ...ruleGroup(rule?.group ?? ""),
    enabled: carried === undefined && rule !== undefined,
  });
  const whole = carried ?? (rule && group.data?.spec.rules[rule.index]?.expr);
  const began = beganOf(alert);
  const until = over ? Date.parse(alert.updated_at) / 1000 : undefined;
  const fired = !["pending", "inactive"].includes(alert.state);
  const time = useMemo(() => aroundOf(began, until), [began, until]);
  const spans = useMemo(() => (fired ? [{ from_s: began, to_s: until ?? null }] : []), [fired, began, until]);
  const { labels } = alert;
  const only = useCallback((series: Labels) => isOf(labels, series), [labels]);
  const inGrafana = useGrafanaLink(whole === undefined ? [] : [watched(whole).expr], time);
  if (whole === undefined) return null;
  const { expr, threshold, above } = watched(whole);
  return (
    <>
      <h3 className={panel.section}>{t("graphs.title")}</h3>
      <ExprGraph
        title={t("graphs.watched")}
        expr={expr}
        time={time}
        only={only}
        threshold={threshold}
        above={above}
        spans={spans}
        height={200}
        inGrafana={inGrafana}
      />
      <Fold title={t("graphs.query")}>
        <pre className={style.expr}>{whole}</pre>
      </Fold>
      <Group gap="md" mt={4}>
        {rule ? (
          <TextLink size="sm" to="/rules/$group/$rule" params={{ group: rule.group, rule: rule.rule }}>
            {t("graphs.rule")}
          </TextLink>
        ) : null}
        <TextLink size="sm" to="/explore" search={{ e: [expr], ...time }}>
          {t("graphs.explore")}
        </TextLink>
      </Group>
    </>
  );
}

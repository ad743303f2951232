/** The alerting rules that watch a monitor, as sentences with their present values. A click changes a threshold. */

import { Anchor, CloseButton, Group } from "@mantine/core";
import { IconAlertOctagonFilled, IconBellOff, IconCircleCheck, IconClock } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { type CheckThreshold, type MonitorCheck, type MonitorRef, monitorChecks } from "../../api/thresholds";
import { useMayChangeThis } from "../../app/session";
import { secondsOf } from "../../app/timeRange";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Card } from "../../parts/Card";
import { Empty } from "../../parts/Empty";
import { Loading } from "../../parts/Loading";
import { duration } from "../../parts/number";
import { Stale } from "../../parts/Stale";
import { severityText } from "../../parts/severity";
import style from "./Checks.module.css";
import { partOf } from "./draft";
import { hasNumber, sentenceOf, valueText } from "./wording";

const ThresholdDialog = lazy(async () => ({ default: (await import("./ThresholdDialog")).ThresholdDialog }));

const icons = { ok: IconCircleCheck, off: IconBellOff, pending: IconClock, firing: IconAlertOctagonFilled };

interface MonitorChecksProps {
  monitor: MonitorRef & Pick<Monitor, "alerts">;
  paused?: boolean;
}

export function MonitorChecks({ monitor, paused = false }: MonitorChecksProps) {
  const { t } = useTranslation();
  const query = useQuery({ ...monitorChecks(monitor.id), enabled: !paused, refetchInterval: 30_000 });
  const may = useMayChangeThis("threshold", monitor);
  const [open, setOpen] = useState<MonitorCheck>();
  return (
    <Card title={t("thresholds.checks")} flush>
      <Stale query={query} title={t("thresholds.failed")} />
      {query.isLoading ? <Loading rows={4} /> : null}
      {query.data?.length === 0 ? <Empty title={t("thresholds.none")} /> : null}
      {query.data?.length ? (
        <ul className={style.checks} aria-label={t("thresholds.checks")}>
          {query.data.map((check) => (
            <Row
              key={`${check.group} ${check.alert} ${check.expr}`}
              check={check}
              alerts={monitor.alerts}
              change={may ? () => setOpen(check) : undefined}
            />
          ))}
        </ul>
      ) : null}
      {open ? (
        <Suspense>
          <ThresholdDialog
            monitors={[monitor]}
            alert={open.alert}
            labels={{ severity: open.severity }}
            onClose={() => setOpen(undefined)}
          />
        </Suspense>
      ) : null}
    </Card>
  );
}

interface RowProps {
  check: MonitorCheck;
  alerts: Monitor["alerts"];
  change: (() => void) | undefined;
}

function Row({ check, alerts, change }: RowProps) {
  const { t, i18n } = useTranslation();
  const own = alerts.filter(({ name, severity }) => name === check.alert && severity === check.severity);
  const isFiring = own.some(({ state }) => state !== "pending");
  const state = check.never ? "off" : isFiring ? "firing" : own.length > 0 ? "pending" : "ok";
  const Icon = icons[state];
  const sentence = sentenceOf(check, check.value ?? check.default);
  const [worst] = hasNumber(check) ? check.current : [];
  const seconds = secondsOf(check.for ?? "");
  const severity = severityText(t, check.severity);
  return (
    <li data-state={state}>
      <Icon size={18} role="img" aria-label={t(`thresholds.state.${state}`)} />
      <div>
        {change ? (
          <Anchor
            component="button"
            type="button"
            className={style.sentence}
            title={check.alert}
            onClick={change}
          >
            {sentence}
          </Anchor>
        ) : (
          <span className={style.sentence}>{sentence}</span>
        )}{" "}
        {worst
          ? t(worst.part ? "thresholds.now_on" : "thresholds.now", {
              value: valueText(check, worst.value),
              part: worst.part,
            })
          : null}
        {check.thresholds.map((threshold) => (
          <Override key={JSON.stringify(threshold)} check={check} threshold={threshold} />
        ))}
      </div>
      <span className={style.quiet}>
        {seconds ? t("thresholds.after", { severity, time: duration(seconds, i18n.language) }) : severity}
      </span>
    </li>
  );
}

function Override({ check, threshold }: { check: MonitorCheck; threshold: CheckThreshold }) {
  const { t } = useTranslation();
  const may = useMayChangeThis("threshold", threshold);
  const [removing, setRemoving] = useState(false);
  const { name, matchers, value, n_monitors: total } = threshold;
  const condition = typeof value === "number" ? valueText(check, value) : t("thresholds.never");
  const usual = typeof check.default === "number" && hasNumber(check) ? valueText(check, check.default) : "";
  const parts = [
    [partOf(check, matchers) ?? matchers.join(", "), condition].filter(Boolean).join(": "),
    total === 1 ? "" : total === 0 ? t("thresholds.for_all") : t("thresholds.for_selection", { total }),
    usual && t("thresholds.default", { condition: usual }),
  ];
  const title = t("thresholds.remove", { alert: check.alert, condition });
  return (
    <Group gap={4} wrap="nowrap" className={style.quiet}>
      {parts.filter(Boolean).join(" · ")}
      {may && name ? <CloseButton aria-label={title} onClick={() => setRemoving(true)} /> : null}
      {removing && name ? (
        <ApplyDialog
          title={title}
          documents={[{ kind: "threshold", name, delete: true }]}
          said={t("thresholds.removed", { alert: check.alert })}
          close={() => setRemoving(false)}
          done={() => setRemoving(false)}
        />
      ) : null}
    </Group>
  );
}

/** The alerting rules that watch a monitor, with their thresholds. A click on one changes its threshold. */

import { Anchor, CloseButton, Group, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { type CheckThreshold, type MonitorCheck, type MonitorRef, monitorChecks } from "../../api/thresholds";
import { useMayChangeThis } from "../../app/session";
import { secondsOf } from "../../app/timeRange";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Card } from "../../parts/Card";
import { SeverityChip } from "../../parts/Chip";
import { Empty } from "../../parts/Empty";
import { Loading } from "../../parts/Loading";
import { duration } from "../../parts/number";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";

const ThresholdDialog = lazy(async () => ({ default: (await import("./ThresholdDialog")).ThresholdDialog }));

export function MonitorChecks({ monitor, paused = false }: { monitor: MonitorRef; paused?: boolean }) {
  const { t, i18n } = useTranslation();
  const query = useQuery({ ...monitorChecks(monitor.id), enabled: !paused });
  const may = useMayChangeThis("threshold", monitor);
  const [open, setOpen] = useState<MonitorCheck>();
  const head = (
    <tr>
      <th scope="col">{t("thresholds.check")}</th>
      <th scope="col">{t("thresholds.threshold")}</th>
      <th scope="col">{t("thresholds.for")}</th>
      <th scope="col">{t("thresholds.severity")}</th>
    </tr>
  );
  return (
    <Card title={t("thresholds.checks")} flush>
      <Stale query={query} title={t("thresholds.failed")} />
      {query.isPending ? <Loading rows={4} /> : null}
      {query.data?.length === 0 ? (
        <Empty title={t("thresholds.none")} text={t("thresholds.none_text")} />
      ) : null}
      {query.data?.length ? (
        <Table label={t("thresholds.checks")} head={head}>
          {query.data.map((check) => (
            <tr key={`${check.group} ${check.alert} ${check.expr}`}>
              <td>
                {may ? (
                  <Anchor component="button" type="button" size="sm" onClick={() => setOpen(check)}>
                    {check.alert}
                  </Anchor>
                ) : (
                  check.alert
                )}
              </td>
              <td>
                {check.thresholds.map((threshold) => (
                  <Override key={JSON.stringify(threshold)} check={check} threshold={threshold} />
                ))}
                <RuleNumber check={check} />
              </td>
              <td data-nowrap>{check.for ? waitText(check.for, i18n.language) : t("thresholds.at_once")}</td>
              <td>{check.severity ? <SeverityChip severity={check.severity} /> : null}</td>
            </tr>
          ))}
        </Table>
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

function waitText(wait: string, language: string): string {
  const seconds = secondsOf(wait);
  return seconds === undefined ? wait : duration(seconds, language);
}

function RuleNumber({ check }: { check: MonitorCheck }) {
  const { t } = useTranslation();
  if (!check.op) return null;
  const condition = `${check.op} ${check.default}`;
  if (check.thresholds.length === 0) return condition;
  return (
    <Text size="xs" c="dimmed">
      {t("thresholds.default", { condition })}
    </Text>
  );
}

function Override({ check, threshold }: { check: MonitorCheck; threshold: CheckThreshold }) {
  const { t } = useTranslation();
  const may = useMayChangeThis("threshold", threshold);
  const [removing, setRemoving] = useState(false);
  const { name, matchers, value, n_monitors: total } = threshold;
  const condition = typeof value === "number" ? `${check.op} ${value}` : t("thresholds.never");
  return (
    <Group gap="xs" wrap="nowrap">
      <b>{condition}</b>
      {matchers.length > 0 ? <code>{matchers.join(", ")}</code> : null}
      {total === 1 ? null : (
        <Text span size="xs" c="dimmed">
          {total === 0 ? t("thresholds.for_all") : t("thresholds.for_selection", { total })}
        </Text>
      )}
      {may && name ? (
        <CloseButton
          aria-label={t("thresholds.remove", { alert: check.alert, condition })}
          onClick={() => setRemoving(true)}
        />
      ) : null}
      {removing && name ? (
        <ApplyDialog
          title={t("thresholds.remove", { alert: check.alert, condition })}
          documents={[{ kind: "threshold", name, delete: true }]}
          said={t("thresholds.removed", { alert: check.alert })}
          close={() => setRemoving(false)}
          done={() => setRemoving(false)}
        />
      ) : null}
    </Group>
  );
}

/** Who uses a machine's memory and CPU, and what has grown on it. */
import { Progress, Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { type Consumer, monitorConsumers } from "../../api/monitors";
import { Card } from "../../parts/Card";
import { inUnit } from "../../parts/chart/unit";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";

const RESOURCES = ["memory", "cpu", "disk", "inodes"] as const;

export function MonitorConsumers({ id, paused }: { id: string; paused: boolean }) {
  const { t, i18n } = useTranslation();
  const query = useQuery({ ...monitorConsumers(id), enabled: !paused });
  const { memory = [], cpu = [], grown = [] } = query.data ?? {};
  // A machine without an agent has none.
  if (!query.error && memory.length + cpu.length + grown.length === 0) return null;
  const cores = (amount: number) => amount.toLocaleString(i18n.language, { maximumFractionDigits: 2 });
  return (
    <Card title={t("monitors.consumers.title")}>
      <Stale query={query} title={t("list.failed")} />
      <Stack gap="sm">
        {RESOURCES.flatMap((resource) =>
          grown
            .filter((it) => it.resource === resource)
            .map(({ text }) => (
              <Text key={resource + text} size="sm" style={{ overflowWrap: "anywhere" }}>
                <strong>{t(`monitors.consumers.${resource}`)}</strong> {text}
              </Text>
            )),
        )}
        <Largest title={t("monitors.consumers.memory")} all={memory} format={(it) => inUnit(it, "bytes")} />
        <Largest title={t("monitors.consumers.cores")} all={cpu} format={cores} />
      </Stack>
    </Card>
  );
}

interface LargestProps {
  title: string;
  all: Consumer[];
  format: (amount: number) => string;
}

function Largest({ title, all, format }: LargestProps) {
  const { t } = useTranslation();
  if (all.length === 0) return null;
  const head = (
    <tr>
      <th>{title}</th>
      <th data-number style={{ width: "25%" }}>
        {t("monitors.consumers.amount")}
      </th>
      <th style={{ width: "25%" }}>{t("monitors.consumers.share")}</th>
    </tr>
  );
  return (
    <Table label={title} head={head}>
      {all.map(({ name, amount, ratio }) => (
        <tr key={name}>
          <td data-break>{name}</td>
          <td data-number>{format(amount)}</td>
          <td>
            <Progress value={ratio * 100} aria-label={inUnit(ratio, "ratio")} />
          </td>
        </tr>
      ))}
    </Table>
  );
}

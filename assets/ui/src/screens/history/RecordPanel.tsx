/** The drawer of one audit record, with what it changed. */
import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { oneRecord } from "../../api/audit";
import { revision } from "../../api/queries";
import type { AuditRecord } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { Facts } from "../../parts/Facts";
import { useKindWords } from "../../parts/kindWords";
import { Loading } from "../../parts/Loading";
import { Panel } from "../../parts/Panel";
import { Stale } from "../../parts/Stale";
import { Changes } from "./Changes";
import style from "./History.module.css";
import { OutcomeChip } from "./OutcomeChip";
import { useSubject } from "./subject";
import { useVerbWords } from "./verbWords";

export function RecordPanel({ seq, close }: { seq: string; close: () => void }) {
  const { t } = useTranslation();
  const query = useQuery(oneRecord(seq));
  return (
    <Panel title={t("history.record", { seq })} close={close} size={760}>
      <Stale query={query} title={t("history.failed")} />
      {query.isPending ? <Loading /> : null}
      {query.data === null ? <Text c="dimmed">{t("history.gone")}</Text> : null}
      {query.data ? <Details record={query.data} close={close} /> : null}
    </Panel>
  );
}

function Details({ record, close }: { record: AuditRecord; close: () => void }) {
  const { t } = useTranslation();
  const [verb, subject] = [useVerbWords(), useSubject()];
  const { called } = useKindWords();
  const changes = useQuery({
    ...revision(record.revision ?? ""),
    enabled: Boolean(record.revision),
    retry: false,
  });
  const facts: [string, ReactNode][] = [
    [t("history.column.when"), <Ago key="when" at={record.at} focusable />],
    [t("history.last"), record.last && <Ago key="last" at={record.last} focusable />],
    [t("history.column.who"), record.actor || t("history.nobody")],
    [t("history.column.what"), verb(record.verb)],
    [t("history.column.object"), subject(record)],
    [t("history.column.outcome"), <OutcomeChip key="outcome" record={record} />],
    [t("history.column.why"), record.why],
    [t("history.column.from"), record.from],
    [t("history.via"), record.via],
    [t("history.agent"), record.agent],
    [t("history.route"), record.route],
    [t("history.code"), record.code],
    [t("history.request"), record.request],
    [t("history.column.revision"), record.revision],
    [
      t("history.hash"),
      <code key="hash" className={style.hash}>
        {record.hash}
      </code>,
    ],
  ];
  return (
    <>
      <Facts facts={facts.filter(([, value]) => value)} />
      {changes.data ? <Changes entries={changes.data.items} reverted={close} /> : null}
      {changes.error ? (
        <Text size="sm" c="dimmed" mt="lg">
          {t("history.not_kept")} {record.objects.map(({ kind, name }) => called(kind, name)).join(", ")}
        </Text>
      ) : null}
    </>
  );
}

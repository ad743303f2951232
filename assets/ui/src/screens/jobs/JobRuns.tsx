/** What a job has reported, and the command that it reports with. */
import { Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { jobStatus } from "../../api/monitors";
import { Card } from "../../parts/Card";
import { Facts } from "../../parts/Facts";
import { Fold } from "../../parts/Fold";
import { Loading } from "../../parts/Loading";
import { TextLink } from "../../parts/links";
import { duration } from "../../parts/number";
import { CopyableText } from "../../parts/OneTimeSecret";
import { Stale } from "../../parts/Stale";
import { clock } from "../projects/words";
import { Output } from "./Output";
import { SenderPushes } from "./SenderPushes";

export default function JobRuns({ name, paused }: { name: string; paused: boolean }) {
  const { t, i18n } = useTranslation();
  const query = useQuery({ ...jobStatus(name), enabled: !paused });
  const { command, due, deadline, running_since, last, duration_ms, last_success, last_failure, log } =
    query.data ?? {};
  const time = (at: string | null | undefined) => (at ? clock(at, i18n.language) : undefined);
  const facts: [string, ReactNode][] = [
    [t("jobs.running_since"), time(running_since)],
    [t("jobs.last"), time(last?.at) ?? t("jobs.none")],
    [t("jobs.exit_code"), last?.exit_code],
    [t("jobs.duration"), duration_ms == null ? undefined : duration(duration_ms / 1000, i18n.language)],
    [t("jobs.last_success"), last?.exit_code ? time(last_success) : undefined],
    [t("jobs.last_failure"), last?.exit_code ? undefined : time(last_failure?.at)],
    [t("jobs.due"), time(due)],
    [t("jobs.deadline"), time(deadline)],
  ];
  return (
    <Card title={t(query.data?.sender ? "jobs.pushes" : "jobs.runs")}>
      <Stale query={query} title={t("jobs.failed")} />
      {query.isPending ? <Loading rows={3} /> : null}
      {query.data?.sender ? <SenderPushes status={query.data} /> : null}
      {query.data && !query.data.sender ? (
        <Stack gap="sm">
          {command ? (
            <Fold title={t("jobs.command")} open={!last}>
              <Stack gap="sm">
                <Text size="sm">{t("jobs.call")}</Text>
                <CopyableText value={command} />
                {command.includes("--cacert") ? <Text size="sm">{t("jobs.with_ca")}</Text> : null}
                <TextLink to="/packs/$name" params={{ name: "job" }} search={{}} size="sm">
                  {t("jobs.more")}
                </TextLink>
              </Stack>
            </Fold>
          ) : null}
          {query.data.report_may_be_lost ? <Text size="sm">{t("jobs.lost")}</Text> : null}
          <Facts facts={facts.filter(([, value]) => value !== undefined)} />
          <Output label={t("jobs.output")} text={last?.output} />
          <Output label={t("jobs.log")} text={log?.output} />
        </Stack>
      ) : null}
    </Card>
  );
}

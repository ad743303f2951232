/** Each shard's load and its main sources. */
import { Group, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { shards } from "../../api/topology";
import type { ShardLine } from "../../api/types";
import { useMayEverywhere } from "../../app/session";
import { Card } from "../../parts/Card";
import { Loading } from "../../parts/Loading";
import { ButtonLink } from "../../parts/links";
import { humanNumber } from "../../parts/number";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import style from "./Cluster.module.css";

const SHOWN = 10;

export default function Shards() {
  const { t } = useTranslation();
  const sees = useMayEverywhere("viewer");
  const query = useQuery({ ...shards(), enabled: sees });
  const { data } = query;
  if (!sees) return null;
  const items = data?.items ?? [];
  // With a single shard, the term is not shown.
  const several = items.length > 1;
  const title = t(several ? "topology.shards.title" : "topology.shards.load");
  const owners = items
    .flatMap(({ shard, owners }) => owners.map((owner) => ({ ...owner, shard })))
    .sort((a, b) => b.samples - a.samples)
    .slice(0, SHOWN);
  return (
    <Card
      title={title}
      note={
        data?.before ? t("topology.shards.moving", { before: data.before, wanted: data.wanted }) : undefined
      }
      action={
        <Group gap="xs">
          <ButtonLink to="/dashboards/built-in/$name" params={{ name: "series" }} variant="default" size="xs">
            {t("topology.shards.limits")}
          </ButtonLink>
          <ButtonLink to="/system/topology" search={true} variant="default" size="xs">
            {t("topology.title")}
          </ButtonLink>
        </Group>
      }
      flush
    >
      <Stale query={query} title={t("topology.shards.failed")} />
      {data === undefined ? (
        query.error ? null : (
          <Loading rows={3} />
        )
      ) : (
        <Table
          label={title}
          head={
            <tr>
              {several ? <th data-number>{t("topology.shards.shard")}</th> : null}
              <th>{t("topology.shards.nodes")}</th>
              <th data-number>{t("topology.shards.series")}</th>
              <th data-number>{t("topology.shards.rate")}</th>
              <th data-number>{t("topology.shards.targets")}</th>
              <th data-wide>{t("topology.shards.metrics")}</th>
            </tr>
          }
        >
          {items.map((line) => (
            <Row key={line.shard} line={line} several={several} />
          ))}
        </Table>
      )}
      {owners.length > 0 ? (
        <>
          <Text size="sm" px="md" pt="md" fw={600}>
            {t("topology.shards.owners")}
          </Text>
          <Table
            label={t("topology.shards.owners")}
            head={
              <tr>
                <th>{t("topology.shards.project")}</th>
                <th>{t("topology.shards.job")}</th>
                {several ? <th data-number>{t("topology.shards.shard")}</th> : null}
                <th data-number>{t("topology.shards.samples")}</th>
              </tr>
            }
          >
            {owners.map(({ project, job, shard, samples }) => (
              <tr key={`${project} ${job} ${shard}`}>
                <td>{project === "" ? t("topology.shards.nobody") : project}</td>
                <td>{job}</td>
                {several ? <td data-number>{shard}</td> : null}
                <td data-number>{humanNumber(samples)}</td>
              </tr>
            ))}
          </Table>
        </>
      ) : null}
    </Card>
  );
}

function Row({ line, several }: { line: ShardLine; several: boolean }) {
  const { t } = useTranslation();
  return (
    <tr>
      {several ? <td data-number>{line.shard}</td> : null}
      <td>
        {line.nodes.join(", ")}
        {line.scrapes ? null : <div className={style.under}>{t("topology.shards.past")}</div>}
        {line.error === "" ? null : <div className={style.error}>{line.error}</div>}
      </td>
      <td data-number>{humanNumber(line.series)}</td>
      <td data-number>{humanNumber(line.samples)}</td>
      <td data-number>{humanNumber(line.targets)}</td>
      <td data-wide data-quiet>
        {line.metrics
          .slice(0, 3)
          .map(({ name }) => name)
          .join(", ")}
      </td>
    </tr>
  );
}

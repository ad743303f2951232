/** The drawer of one target: how its addresses are, graphs of them, what is declared, edit, delete. */

import { Button, Group, Select, Text } from "@mantine/core";
import { IconPencil, IconPlus, IconTrash } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, useNavigate } from "@tanstack/react-router";
import { lazy, type ReactNode, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { searchOfTarget } from "../../api/monitors";
import { observedTargets, target } from "../../api/queries";
import type { ObservedTarget, Target } from "../../api/types";
import { useMayChange } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { HealthChip } from "../../parts/Chip";
import { Facts } from "../../parts/Facts";
import { LazyGraphs } from "../../parts/graphs/LazyGraphs";
import { LabelChips } from "../../parts/Labels";
import { Loading } from "../../parts/Loading";
import { ButtonLink, TextLink } from "../../parts/links";
import { Panel } from "../../parts/Panel";
import panel from "../../parts/Panel.module.css";
import { Stale } from "../../parts/Stale";
import { NotifyMe } from "../first/NotifyMe";
import { DeleteTarget } from "./DeleteTarget";
import { draftOf } from "./draft";
import style from "./Targets.module.css";

const EditTarget = lazy(async () => ({ default: (await import("./EditTarget")).EditTarget }));

const route = getRouteApi("/targets/$name");
/** Room for two graphs beside each other. */
const WIDTH = 880;

export function TargetOne() {
  const { t } = useTranslation();
  const { name } = route.useParams();
  const navigate = useNavigate();
  const [removing, setRemoving] = useState(false);
  const declared = useQuery({ ...target(name), enabled: !removing });
  const [editing, setEditing] = useState(false);
  const close = () => void navigate({ to: "/targets", search: true });

  return (
    <Panel title={name} close={close} size={WIDTH}>
      <Stale query={declared} title={t("targets.one_failed")} />
      {declared.data === undefined ? (
        declared.error ? null : (
          <Loading />
        )
      ) : editing ? (
        <Suspense fallback={<Loading />}>
          <EditTarget target={declared.data} close={() => setEditing(false)} />
        </Suspense>
      ) : (
        <Details object={declared.data} edit={() => setEditing(true)} removing={setRemoving} gone={close} />
      )}
    </Panel>
  );
}

interface DetailsProps {
  object: Target;
  edit: () => void;
  removing: (now: boolean) => void;
  gone: () => void;
}

function Details({ object, edit, removing, gone }: DetailsProps) {
  const { t } = useTranslation();
  const may = useMayChange("target");
  const writes = useMayChange("rule-group");
  const observed = useQuery(observedTargets({}, { q: object.name, limit: 200 }));
  const { labels } = object.spec;
  const pinned = draftOf(object.name, object.spec).shard;
  const addresses = (observed.data?.items ?? []).filter((item) => item.name === object.name);
  return (
    <>
      <Group gap="xs" mb="md">
        {may ? (
          <>
            <Button variant="default" leftSection={<IconPencil size={16} aria-hidden />} onClick={edit}>
              {t("action.edit")}
            </Button>
            <DeleteTarget
              object={object}
              removing={removing}
              gone={gone}
              icon={<IconTrash size={16} aria-hidden />}
            />
          </>
        ) : null}
        {writes ? (
          <ButtonLink
            to="/rules/new"
            search={{ project: object.spec.project }}
            variant="default"
            ml="auto"
            leftSection={<IconPlus size={16} aria-hidden />}
          >
            {t("targets.new_rule")}
          </ButtonLink>
        ) : null}
      </Group>
      <h3 className={panel.section}>{t("targets.health")}</h3>
      <TextLink size="sm" to="/monitors" search={{ q: searchOfTarget(object.spec) }}>
        {t("targets.to_monitors")}
      </TextLink>
      <Stale query={observed} title={t("health.failed")} />
      <div className={style.addresses}>
        {addresses.map((item) => (
          <Address key={item.address} item={item} />
        ))}
        {observed.data && addresses.length === 0 ? <Text c="dimmed">{t("targets.not_seen")}</Text> : null}
      </div>
      {addresses.length > 0 ? <Drawn addresses={addresses} /> : null}
      <h3 className={panel.section}>{t("targets.declared")}</h3>
      <Facts
        facts={[
          [t("targets.form.job"), object.spec.job],
          [t("dimension.project"), object.spec.project],
          [t("targets.form.addresses"), object.spec.targets.join(", ")],
          ...(pinned === undefined ? [] : ([[t("targets.form.shard"), pinned]] as [string, string][])),
          ...(labels === undefined
            ? []
            : ([[t("targets.form.labels"), <LabelChips key="labels" labels={labels} most={50} />]] as [
                string,
                ReactNode,
              ][])),
          ...(object.labels.source === undefined
            ? []
            : ([[t("kind.source"), object.labels.source]] as [string, ReactNode][])),
          [t("resource.updated"), <Ago key="updated" at={object.updated} focusable />],
          [t("resource.by"), object.by],
          [
            t("resource.history"),
            <TextLink
              key="history"
              size="sm"
              to="/system/history"
              search={{ kind: "target", name: object.name }}
            >
              {t("resource.show_history")}
            </TextLink>,
          ],
        ]}
      />
    </>
  );
}

/** Graphs of one address: the one that was pressed in the list, or chosen here. */
function Drawn({ addresses }: { addresses: readonly ObservedTarget[] }) {
  const { t } = useTranslation();
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const shown = addresses.find(({ address }) => address === search.address) ?? addresses[0];
  if (shown === undefined) return null;
  const change = (next: Partial<typeof search>) =>
    void navigate({ to: ".", search: (before) => ({ ...before, ...next }) });
  return (
    <>
      <Group justify="space-between" align="flex-end" gap="xs">
        <h3 className={panel.section}>{t("targets.graphs")}</h3>
        <NotifyMe place={{ job: shown.job, project: shown.project, instance: shown.labels.instance }} />
        {addresses.length > 1 ? (
          <Select
            size="xs"
            w={240}
            mb={8}
            aria-label={t("targets.column.address")}
            searchable
            allowDeselect={false}
            data={[...new Set(addresses.map(({ address }) => address))]}
            value={shown.address}
            onChange={(address) => change({ address: address ?? undefined })}
          />
        ) : null}
      </Group>
      <Suspense fallback={<Loading rows={8} />}>
        <LazyGraphs
          labels={{ ...shown.labels, job: shown.job, project: shown.project }}
          search={search}
          change={({ from, to, metric }) => change({ from, to, metric })}
        />
      </Suspense>
    </>
  );
}

function Address({ item }: { item: ObservedTarget }) {
  const { t } = useTranslation();
  return (
    <div className={style.one}>
      <div className={style.head}>
        <HealthChip state={item.state} />
        {item.address}
        <span className={style.quiet}>
          <Ago at={item.last_scrape} focusable phrase={(time) => t("targets.scraped", { time })} />
        </span>
      </div>
      {item.error ? <p className={style.error}>{item.error}</p> : null}
      <Group mt={8}>
        <LabelChips labels={item.labels} most={30} />
      </Group>
    </div>
  );
}

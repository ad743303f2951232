/** Everything that suppresses notifications, in one list: silences, maintenance and dependencies. */
import { Button, Group } from "@mantine/core";
import { IconBellOff, IconFilterOff, IconPlus, IconTool } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, Outlet } from "@tanstack/react-router";
import { Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { dependencies, maintenances } from "../../api/maintenance";
import { type SilenceState, silences } from "../../api/notifications";
import { list } from "../../app/search";
import { useMayChange } from "../../app/session";
import { Card } from "../../parts/Card";
import { Empty } from "../../parts/Empty";
import { Facets } from "../../parts/Facets";
import { Loading } from "../../parts/Loading";
import { ButtonLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { SearchBox } from "../../parts/SearchBox";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import { useKeys } from "../../shell/keys";
import { DependencyRow } from "../dependencies/DependencyRow";
import { LazyMaintenanceDialog, MaintenanceRow } from "../maintenance/MaintenanceRow";
import { type SilenceAct, SilenceDialog } from "./SilenceDialog";
import { SilenceRow } from "./SilenceRow";
import { textsOf } from "./silence";

const route = getRouteApi("/silences");
const states: readonly SilenceState[] = ["active", "pending", "expired"];
/** Expired silences are hidden by default. */
const CURRENT: readonly SilenceState[] = ["active", "pending"];

export function Silences() {
  const { t } = useTranslation();
  const { q, state } = route.useSearch();
  const navigate = route.useNavigate();
  const [act, setAct] = useState<SilenceAct>();
  const { items, queries } = useSuppressions(setAct);
  const failed = queries.find(({ error }) => error);
  const filter = (change: Partial<Record<"q" | "state", string>>) =>
    void navigate({ to: ".", search: (before) => ({ ...before, ...change }), replace: true });
  const words = q?.toLowerCase().split(/\s+/) ?? [];
  const all = items.filter(({ texts }) =>
    words.every((word) => texts.join(" ").toLowerCase().includes(word)),
  );
  const wanted: readonly string[] = state === undefined ? CURRENT : list<SilenceState>(state);
  const shown = all.filter((it) => wanted.includes(it.state));
  return (
    <Page title={t("nav.silences")} lead={t("silences.lead")} actions={<AddButtons />}>
      <Group gap="sm">
        <SearchBox label={t("silences.search")} value={q ?? ""} search={(text) => filter({ q: text })} />
        <Facets<SilenceState>
          label={t("silences.filter_state")}
          chosen={list<SilenceState>(state)}
          choose={(values) => filter({ state: values.join(",") })}
          values={states.map((value) => ({
            value,
            text: t(`silences.state.${value}`),
            count: all.filter((it) => it.state === value).length,
          }))}
        />
      </Group>
      {failed ? <Stale query={failed} title={t("list.failed")} /> : null}
      <Card flush>
        {queries.some(({ isPending }) => isPending) ? (
          <Loading />
        ) : shown.length > 0 || failed ? (
          <Table label={t("nav.silences")} head={null}>
            {shown.map(({ row }) => row)}
          </Table>
        ) : q !== undefined || state !== undefined ? (
          <Empty
            icon={IconFilterOff}
            title={t("form.nothing_found")}
            action={
              <Button variant="default" onClick={() => filter({ q: "", state: "" })}>
                {t("action.clear_filters")}
              </Button>
            }
          />
        ) : (
          <Empty icon={IconBellOff} title={t("silences.none")} text={t("silences.none_text")} />
        )}
      </Card>
      {act ? <SilenceDialog act={act} close={() => setAct(undefined)} /> : null}
      <Outlet />
    </Page>
  );
}

/** Each with its state, the texts that the search reads, and its row. */
function useSuppressions(start: (act: SilenceAct) => void) {
  const silenced = useQuery(silences());
  const windows = useQuery(maintenances(undefined));
  const parents = useQuery(dependencies(undefined));
  const items = [
    ...(silenced.data?.items ?? []).map((it) => ({
      state: it.state,
      texts: [it.name, it.comment, it.by, ...textsOf(it.matchers)],
      row: <SilenceRow key={`silence ${it.name}`} silence={it} start={start} />,
    })),
    ...(windows.data?.items ?? []).map((it, at) => ({
      state: it.state === "active" ? "active" : "pending",
      texts: [it.name, it.title, ...it.monitors.map(({ title }) => title)],
      row: <MaintenanceRow key={`maintenance ${it.name || at}`} maintenance={it} />,
    })),
    ...(parents.data?.items ?? []).map((it, at) => ({
      state: "active",
      texts: [it.name, it.parent?.title ?? "", ...it.monitors.map(({ title }) => title)],
      row: <DependencyRow key={`dependency ${it.name || at}`} dependency={it} />,
    })),
  ];
  return { items, queries: [silenced, windows, parents] };
}

function AddButtons() {
  const { t } = useTranslation();
  const navigate = route.useNavigate();
  const [maySilence, mayPlan] = [useMayChange("silence"), useMayChange("maintenance")];
  const [isPlanning, setPlanning] = useState(false);
  const act = () => void navigate({ to: "/silences/new", search: {} });
  useKeys(maySilence ? [{ key: "n", text: t("silences.new"), act }] : []);
  return (
    <>
      {mayPlan ? (
        <Button
          variant="default"
          leftSection={<IconTool size={16} aria-hidden />}
          onClick={() => setPlanning(true)}
        >
          {t("maintenance.add")}
        </Button>
      ) : null}
      {maySilence ? (
        <ButtonLink to="/silences/new" search={{}} leftSection={<IconPlus size={16} aria-hidden />}>
          {t("silences.new")}
        </ButtonLink>
      ) : null}
      <Suspense>
        {isPlanning ? <LazyMaintenanceDialog monitors={[]} onClose={() => setPlanning(false)} /> : null}
      </Suspense>
    </>
  );
}

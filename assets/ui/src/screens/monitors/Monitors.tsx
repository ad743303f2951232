/** Everything that is watched, the worst first. The forms that add a monitor open over it. */
import { Button, Menu } from "@mantine/core";
import { IconActivityHeartbeat, IconChevronDown, IconFilterOff } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, Link, Outlet } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { type MonitorPage, monitorStates, monitors, monitorTypes } from "../../api/monitors";
import { list } from "../../app/search";
import { useSession } from "../../app/session";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { Empty } from "../../parts/Empty";
import { Facets } from "../../parts/Facets";
import { FilterBar } from "../../parts/FilterBar";
import { Loading } from "../../parts/Loading";
import { Page } from "../../parts/Page";
import { SearchBox } from "../../parts/SearchBox";
import { Stale } from "../../parts/Stale";
import { useSections } from "../../shell/sections";
import { StatusPagesButton } from "../status-pages/StatusPagesButton";
import { AddMonitorLink } from "./AddMonitorLink";
import { MonitorTable } from "./MonitorTable";
import { SelectionBar } from "./SelectionBar";
import { hasSelectionActions } from "./selectionActions";
import { isMeasured, validSort } from "./sorting";
import { useMonitorSelection } from "./useMonitorSelection";

const route = getRouteApi("/monitors");
const SIZE = 100;

export function Monitors() {
  const { t } = useTranslation();
  const scope = useScope();
  const { q, state, type, behind, sort: requested } = route.useSearch();
  const sort = validSort(requested);
  const navigate = route.useNavigate();
  const page = (offset: number) => ({
    ...monitors(scope, { q, state, type, behind, sort, fold: true, limit: SIZE, offset }),
    // Such an order reads the samples of all monitors, and moves the rows each time.
    ...(isMeasured(sort) ? { refetchInterval: 60_000 } : {}),
  });
  const query = useQuery(page(0));
  const selection = useMonitorSelection(scope, { q, state, type, behind });
  const maySelect = hasSelectionActions(useSession().session?.changes ?? []);
  const filter = (change: { q?: string; state?: string; type?: string; behind?: string; sort?: string }) =>
    void navigate({ to: ".", search: (before) => ({ ...before, ...change }), replace: true });
  /** Values that no monitor has are left out, unless they are the filter. */
  const facet = <Value extends string>(
    name: "state" | "type",
    all: readonly Value[],
    chosen: string | undefined,
  ) =>
    all
      .map((value) => ({ value, count: query.data?.facets?.[name]?.[value] ?? 0 }))
      .filter(({ value, count }) => count > 0 || list(chosen).includes(value));

  return (
    <Page
      title={t("nav.monitors")}
      lead={
        <Lead page={query.data} isSorted={sort !== undefined} states={behind ? undefined : list(state)} />
      }
      actions={
        <>
          <SetupMenu />
          <StatusPagesButton selected={selection.monitors} />
          <AddMonitorLink />
        </>
      }
    >
      <FilterBar
        search={
          <SearchBox label={t("monitors.search")} value={q ?? ""} search={(text) => filter({ q: text })} />
        }
      >
        <Facets
          label={t("monitors.filter_state")}
          chosen={list(state)}
          choose={(values) => filter({ state: values.join(",") })}
          values={facet("state", monitorStates, state).map((each) => ({
            ...each,
            text: t(`monitor.state.${each.value}`),
          }))}
        />
        <Facets
          label={t("monitors.filter_type")}
          chosen={list(type)}
          choose={(values) => filter({ type: values.join(",") })}
          values={facet("type", monitorTypes, type).map((each) => ({
            ...each,
            text: t(`monitor.type.${each.value}`),
          }))}
        />
        {behind ? (
          <Facets
            label={t("monitors.filter_behind")}
            chosen={[behind]}
            choose={() => filter({ behind: "" })}
            values={[
              {
                value: behind,
                text: t("monitors.behind_parent", { parent: query.data?.items[0]?.behind?.title ?? "…" }),
              },
            ]}
          />
        ) : null}
      </FilterBar>
      <Stale query={query} title={t("monitor.failed")} />
      <Card flush>
        {query.data === undefined ? (
          query.error ? null : (
            <Loading rows={8} />
          )
        ) : query.data.items.length > 0 ? (
          <MonitorTable
            page={page}
            size={SIZE}
            total={query.data.total}
            busy={query.isPlaceholderData}
            selection={maySelect ? selection : undefined}
            sorting={{
              value: sort ?? "state",
              change: (next) => filter({ sort: next === "state" ? "" : next }),
            }}
          />
        ) : (q ?? state ?? type ?? behind) === undefined ? (
          <Empty icon={IconActivityHeartbeat} title={t("monitors.none")} text={t("monitors.none_text")} />
        ) : (
          <Empty
            icon={IconFilterOff}
            title={t("monitors.no_match")}
            action={
              <Button variant="default" onClick={() => filter({ q: "", state: "", type: "", behind: "" })}>
                {t("action.clear_filters")}
              </Button>
            }
          />
        )}
      </Card>
      <SelectionBar selection={selection} />
      <Outlet />
    </Page>
  );
}

/** With the `states` of the filter, it also counts the monitors that are folded behind a parent. */
function Lead({
  page,
  states,
  isSorted,
}: {
  isSorted: boolean;
  page: MonitorPage | undefined;
  states: string[] | undefined;
}) {
  const { t } = useTranslation();
  if (page === undefined) return t("monitors.lead");
  const counts = Object.entries(page.facets?.state ?? {}).filter(
    ([state]) => !states?.length || states.includes(state),
  );
  const count = states ? counts.reduce((sum, [, n]) => sum + n, 0) : page.total;
  return page.as_of || page.total === 0
    ? t(isSorted ? "monitors.count_sorted" : "monitors.count", { count })
    : t("monitors.no_prometheus");
}

/** Leads to the objects that monitors are made of. */
function SetupMenu() {
  const { t } = useTranslation();
  const pages = useSections().current?.pages.filter(({ secondary }) => secondary) ?? [];
  return (
    <Menu position="bottom-end">
      <Menu.Target>
        <Button variant="default" rightSection={<IconChevronDown size={15} aria-hidden />}>
          {t("monitors.setup")}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {pages.map(({ to, title }) => (
          <Menu.Item key={to} component={Link} to={to}>
            {t(title)}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}

/** What is wrong now, and who has been notified. */
import { Button, Group, Alert as Notice, SegmentedControl } from "@mantine/core";
import { useMediaQuery } from "@mantine/hooks";
import { IconBellOff, IconFilterOff, IconUserCheck, IconX } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, Outlet } from "@tanstack/react-router";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { alerts, firstAlerts, isScoped } from "../../api/queries";
import { ALL_REGIONS, queryRegions } from "../../api/queryRegions";
import type { Alerts as AlertPage, AlertState } from "../../api/types";
import { texts } from "../../app/i18n";
import { list } from "../../app/search";
import { useMayChange } from "../../app/session";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { Empty } from "../../parts/Empty";
import { Facets } from "../../parts/Facets";
import { FilterBar } from "../../parts/FilterBar";
import { Loading } from "../../parts/Loading";
import { TextLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { ProblemBox } from "../../parts/Problem";
import { SearchBox } from "../../parts/SearchBox";
import { Stale } from "../../parts/Stale";
import { severityRank, severityText } from "../../parts/severity";
import { AlertList } from "./AlertList";
import { AllQuiet } from "./AllQuiet";
import type { Grouping } from "./group";
import { type SelectedAlerts, useSelection } from "./useSelection";

const RegionPicker = lazy(async () => {
  const [module] = await Promise.all([import("../../parts/graphs/RegionPicker"), texts("graphs")]);
  return { default: module.RegionPicker };
});
const RegionWarnings = lazy(async () => {
  const [module] = await Promise.all([import("../../parts/graphs/RegionWarnings"), texts("graphs")]);
  return { default: module.RegionWarnings };
});

const route = getRouteApi("/alerts");
const states: readonly AlertState[] = ["firing", "pending", "silenced", "inhibited"];

export function Alerts() {
  const { t } = useTranslation();
  const scope = useScope();
  // On a phone only a few rows are in sight, and groups would push critical alerts out of it.
  const usual = useMediaQuery("(max-width: 48em)", undefined, { getInitialValueInEffect: false })
    ? "none"
    : "project";
  const { q, state, severity, acknowledged, region, group = usual } = route.useSearch();
  const navigate = route.useNavigate();
  const query = useQuery(firstAlerts(scope, { q, state, severity, acknowledged, region }));
  const hasRegions = Boolean(useQuery(queryRegions()).data?.regions.length);
  const selection = useSelection();
  const filter = (change: Partial<Record<"q" | "state" | "severity" | "acknowledged" | "region", string>>) =>
    void navigate({
      to: ".",
      search: (before) => ({ ...before, ...change }),
      replace: true,
    });
  const hasGaps = Boolean(query.data?.missing_regions?.length);
  // A region that did not respond may have any number of alerts.
  const isUnknown = hasGaps && region !== ALL_REGIONS && query.data?.total === 0;
  const zero = isUnknown ? undefined : 0;
  const facets = query.data?.facets ?? {};
  const shownStates = states.filter(
    (value) => value === "firing" || facets.state?.[value] || list(state).includes(value),
  );
  // "All quiet" vouches for this cluster's alerting, so it fits neither one region nor an incomplete list.
  const isPartial = region === ALL_REGIONS ? hasGaps : region !== undefined;
  const filtered = isPartial || [q, state, severity, acknowledged].some((each) => each !== undefined);
  const severities = [...new Set([...Object.keys(facets.severity ?? {}), ...list(severity)])].sort(
    (a, b) => severityRank(a) - severityRank(b) || a.localeCompare(b),
  );

  return (
    <Page
      title={t("alerts.title")}
      lead={query.data && !isUnknown ? <Lead alerts={query.data} /> : t("alerts.about")}
    >
      <FilterBar
        search={
          <SearchBox label={t("alerts.search")} value={q ?? ""} search={(text) => filter({ q: text })} />
        }
      >
        {hasRegions || region ? (
          <Suspense>
            <RegionPicker region={region} choose={(next) => filter({ region: next })} />
          </Suspense>
        ) : null}
        <Facets
          label={t("alerts.filter_care")}
          chosen={list(acknowledged)}
          // Selecting both would filter nothing, so the last one pressed wins.
          choose={(values) => filter({ acknowledged: values.at(-1) ?? "" })}
          values={[
            { value: "false", text: t("alerts.care.nobodys"), count: facets.acknowledged?.false ?? zero },
            { value: "true", text: t("alerts.care.somebodys"), count: facets.acknowledged?.true ?? zero },
          ]}
        />
        <Facets<AlertState>
          label={t("alerts.filter_state")}
          chosen={list<AlertState>(state)}
          choose={(values) => filter({ state: values.join(",") })}
          values={shownStates.map((value) => ({
            value,
            text: t(`alerts.state.${value}`),
            count: facets.state?.[value] ?? zero,
          }))}
        />
        <Facets
          label={t("alerts.filter_severity")}
          chosen={list(severity)}
          choose={(values) => filter({ severity: values.join(",") })}
          values={severities.map((value) => ({
            value,
            text: severityText(t, value),
            count: facets.severity?.[value] ?? zero,
          }))}
        />
        <SegmentedControl
          ml="auto"
          size="xs"
          aria-label={t("alerts.group_by")}
          value={group}
          onChange={(value) =>
            void navigate({
              to: ".",
              search: (before) => ({
                ...before,
                group: value === usual ? undefined : (value as Grouping),
              }),
            })
          }
          data={(["project", "alertname", "none"] as const).map((value) => ({
            value,
            label: t(`alerts.group.${value}`),
          }))}
        />
      </FilterBar>
      <Stale query={query} title={t("alerts.failed")} />
      {query.data?.missing && query.data.missing.length > 0 ? (
        <Notice color="yellow" variant="outline" role="status">
          {t("alerts.missing", { nodes: query.data.missing.join(", ") })}
        </Notice>
      ) : null}
      {region ? (
        <Suspense>
          <RegionWarnings region={region} gaps={query.data} />
        </Suspense>
      ) : null}
      <Outside />
      {selection.error ? <ProblemBox error={selection.error} title={t("alerts.care.failed")} /> : null}
      <Selected selection={selection} />
      <Card flush>
        {query.data === undefined ? (
          query.error ? null : (
            <Loading rows={8} />
          )
        ) : query.data.items.length > 0 ? (
          <AlertList
            scope={scope}
            filter={{ q, state, severity, acknowledged, region }}
            first={query.data}
            by={group}
            selection={selection}
            busy={query.isPlaceholderData}
          />
        ) : isUnknown ? (
          <Empty title={t("alerts.failed")} />
        ) : filtered ? (
          <Empty
            icon={IconFilterOff}
            title={t("alerts.no_match")}
            text={t("alerts.no_match_text")}
            action={
              <Button
                variant="default"
                onClick={() =>
                  filter({ q: "", state: "", severity: "", acknowledged: "", region: undefined })
                }
              >
                {t("action.clear_filters")}
              </Button>
            }
          />
        ) : (
          <AllQuiet />
        )}
      </Card>
      <Outlet />
    </Page>
  );
}

/** Says how many of them fire, which is the number in the navigation. */
function Lead({ alerts: { total, facets } }: { alerts: AlertPage }) {
  const { t } = useTranslation();
  const { state } = route.useSearch();
  const firing = facets?.state?.firing ?? 0;
  return state !== undefined || firing === total
    ? t("alerts.lead", { count: total })
    : t("alerts.lead_firing", { count: total, firing });
}

/** Actions for the selected alerts. */
function Selected({ selection }: { selection: SelectedAlerts }) {
  const { t } = useTranslation();
  const may = useMayChange("silence");
  const count = selection.alerts.length;
  if (count === 0) return null;
  return (
    <Notice color="blue" variant="light" py="xs">
      <Group gap="sm">
        <span role="status">{t("alerts.selected", { count })}</span>
        {may ? (
          <>
            <Button
              size="xs"
              loading={selection.busy}
              leftSection={<IconUserCheck size={15} aria-hidden />}
              onClick={selection.acknowledge}
            >
              {t("alerts.care.take_these", { count })}
            </Button>
            <Button
              size="xs"
              variant="default"
              leftSection={<IconBellOff size={15} aria-hidden />}
              onClick={selection.silence}
            >
              {t("alerts.silence_these", { count })}
            </Button>
          </>
        ) : null}
        <Button
          size="xs"
          variant="default"
          leftSection={<IconX size={15} aria-hidden />}
          onClick={selection.clear}
        >
          {t("alerts.unselect")}
        </Button>
      </Group>
    </Notice>
  );
}

/** Points out firing alerts that the scope hides. */
function Outside() {
  const { t } = useTranslation();
  const scope = useScope();
  const inside = useQuery({ ...alerts(scope, { state: "firing", limit: 1 }), enabled: isScoped(scope) });
  const all = useQuery({ ...alerts({}, { state: "firing", limit: 1 }), enabled: isScoped(scope) });
  const count = (all.data?.total ?? 0) - (inside.data?.total ?? 0);
  if (!isScoped(scope) || count <= 0 || inside.isPlaceholderData) return null;
  const everything = { department: undefined, project: undefined, owner: undefined, environment: undefined };
  return (
    <Notice color="blue" variant="outline" icon={<IconBellOff aria-hidden />} py="xs">
      {t("alerts.outside", { count })}{" "}
      <TextLink to="/alerts" search={everything}>
        {t("alerts.show_all")}
      </TextLink>
    </Notice>
  );
}

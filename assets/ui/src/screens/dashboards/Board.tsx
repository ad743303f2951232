/**
 * The dashboard view: variables and time range, then the panels. Both are kept in the URL, so a link shows the same.
 */

import { useComputedColorScheme } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useCallback, useMemo } from "react";
import { useTranslation } from "react-i18next";
import type { Model } from "../../api/dashboards";
import { useInstanceNames } from "../../api/instanceNames";
import { type Scope, scopeKeys } from "../../api/queries";
import { ALL_REGIONS, queryRegions, regionOfSource } from "../../api/queryRegions";
import { boot } from "../../app/boot";
import { fixed, intervalOf, type TimeSearch, usualRanges } from "../../app/timeRange";
import { useScope } from "../../app/useScope";
import { filtersOf } from "../../parts/dashboard/filters";
import { text } from "../../parts/dashboard/json";
import { pluginsOf } from "../../parts/dashboard/source";
import { timeOf } from "../../parts/dashboard/spans";
import { variablesOf } from "../../parts/dashboard/variables";
import { RegionNotice, RegionPicker } from "../../parts/graphs/RegionPicker";
import { TimeRange } from "../../parts/graphs/TimeRange";
import { PrintHeader } from "../../parts/PrintHeader";
import { useProblemText } from "../../parts/problemText";
import { shortSpan } from "../../parts/time";
import style from "./Board.module.css";
import { BoardContext, type Board as Shared } from "./board";
import { Sections } from "./Sections";
import { type DashboardSearch, pickedOf } from "./search";
import { useScrapeInterval } from "./useScrapeInterval";
import { useVariables, type Variables } from "./useVariables";
import { VariableBar } from "./VariableBar";

interface BoardProps {
  model: Model;
  search: DashboardSearch;
  show: (change: DashboardSearch) => void;
  /** Panels out of sight are drawn, too. */
  isWhole?: boolean;
  /** Wall mode: no controls. */
  isWall?: boolean;
  /** Calls machines by their names. Other dashboards may match their legends by address, as in Grafana. */
  isBuiltIn?: boolean;
  /** Replaces the panels while they are being edited. */
  children?: (variables: Variables) => ReactNode;
}

export function Board({
  model,
  search,
  show,
  isWhole = false,
  isWall = false,
  isBuiltIn = false,
  children,
}: BoardProps) {
  const { t, i18n } = useTranslation();
  const scope = useScope();
  const { from, to, region } = search;
  const regions = useQuery(queryRegions()).data?.regions;
  const regionOf = useCallback(
    (source: string | undefined) => regionOfSource(source, regions) ?? region,
    [regions, region],
  );
  const time = useMemo(() => (from || to ? { from, to } : timeOf(model)), [from, to, model]);
  const variables = useMemo(() => variablesOf(model), [model]);
  const picked = Object.fromEntries(
    variables.map(({ name }) => [name, pickedOf(search, name) ?? scoped(scope, name)]),
  );
  const scrape = useScrapeInterval(text(model.project), time, region);
  const found = useVariables(variables, picked, time, scrape ?? boot.scrapeSeconds, regionOf);
  const problem = useProblemText(found.error);
  // In a region, the same address may be another machine.
  const names = useInstanceNames(isBuiltIn && region === undefined);
  const plugins = useMemo(() => pluginsOf(model), [model]);
  const zoom = useCallback(
    (start: number, end: number) => {
      const { from, to } = fixed({ from: start, to: end }, Date.now() / 1000);
      show({ from, to });
    },
    [show],
  );
  const own = useComputedColorScheme("light");
  // Paper is white.
  const scheme = isWhole ? "light" : own;
  const shared = useMemo(
    (): Shared => ({
      time,
      regionOf,
      scrape,
      filters: filtersOf(variables, found.chosens),
      plugins,
      waiting: found.waiting,
      zoom,
      isWhole,
      isWall,
      scheme,
      names,
    }),
    [time, regionOf, scrape, variables, found, plugins, zoom, isWhole, isWall, scheme, names],
  );
  const chosen = variables
    .filter(({ hidden }) => !hidden)
    .map(
      ({ name, label }) =>
        `${label}: ${found.chosens[name]?.texts.map((text) => names.get(text) ?? text).join(", ") ?? "–"}`,
    );
  if (region)
    chosen.unshift(
      region === ALL_REGIONS ? t("graphs.region.all") : `${t("graphs.region.label")}: ${region}`,
    );
  // The default hour must be explicit: omitting it would mean the dashboard's own range.
  const change = ({ from = `now-${usualRanges[0]}`, to }: TimeSearch) => show({ from, to });
  return (
    <BoardContext value={shared}>
      <PrintHeader lines={[shortSpan(intervalOf(time, Date.now() / 1000), i18n.language), ...chosen]} />
      {isWall ? null : (
        <div className={style.bar}>
          <RegionPicker region={region} choose={(next) => show({ region: next })} />
          <VariableBar
            variables={variables}
            chosens={found.chosens}
            options={found.options}
            pick={(name, values) => show({ [`var-${name}`]: values })}
          />
          <div className={style.range}>
            <TimeRange time={time} change={change} />
          </div>
        </div>
      )}
      <RegionNotice region={region} withMissing />
      {found.error ? (
        <p className={style.problem} role="alert">
          {t("dashboards.choices_failed")} {problem}
        </p>
      ) : null}
      <div className={`${style.board} ${isWhole ? style.whole : ""}`}>
        {children ? children(found) : <Sections model={model} chosens={found.chosens} />}
      </div>
    </BoardContext>
  );
}

/** The portal's scope also selects a variable of the same name. */
function scoped(scope: Scope, name: string): string[] | undefined {
  const key = scopeKeys.find((each) => each === name);
  const value = key && scope[key];
  return value === undefined ? undefined : [value];
}

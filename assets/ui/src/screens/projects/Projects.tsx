/** The projects on the overview, with their search, filters and actions. */
import { Button, Group, Select } from "@mantine/core";
import { IconFolders } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { ALL_PROJECTS, overview } from "../../api/overview";
import { isScoped } from "../../api/queries";
import type { ProjectState } from "../../api/types";
import { list, oneOf } from "../../app/search";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { Empty } from "../../parts/Empty";
import { Facets } from "../../parts/Facets";
import { FilterBar } from "../../parts/FilterBar";
import { Loading } from "../../parts/Loading";
import { SearchBox } from "../../parts/SearchBox";
import { Stale } from "../../parts/Stale";
import { DepartmentsMenu, ProjectButton, ProjectsCsvButton } from "./ProjectActions";
import style from "./Projects.module.css";
import { ProjectTable } from "./ProjectTable";
import { projectGroupings, projectSorts, projectStates } from "./tabs";

const route = getRouteApi("/");

export function Projects() {
  const { t } = useTranslation();
  const scope = useScope();
  const search = route.useSearch();
  const { q, state, sort } = search;
  const by = oneOf(projectGroupings, search.by);
  const navigate = route.useNavigate();
  const change = (next: Partial<typeof search>) =>
    void navigate({
      search: (before) => ({ ...before, p: undefined, ...next }),
      replace: true,
      resetScroll: false,
    });
  const query = useQuery(overview(scope, { q, state, sort, limit: ALL_PROJECTS }));
  const { items = [], total = 0, facets } = query.data ?? {};
  const isFiltered = q !== undefined || state !== undefined;
  const actions = (
    <Group component="span" gap="xs" data-actions>
      {total > 0 ? <ProjectsCsvButton projects={items} /> : null}
      <DepartmentsMenu />
      <ProjectButton />
    </Group>
  );
  const note = total > items.length ? t("list.more", { shown: items.length, total }) : undefined;
  return (
    <Card title={t("projects.title")} note={note} action={actions} flush>
      {total > 1 || isFiltered || query.isPlaceholderData ? (
        <div className={style.filters} data-actions>
          <FilterBar
            search={
              <SearchBox
                label={t("projects.search")}
                value={q ?? ""}
                search={(text) => change({ q: text })}
              />
            }
          >
            <Select
              aria-label={t("projects.group_by")}
              data={(["none", ...projectGroupings] as const).map((value) => ({
                value,
                label: t(`projects.group.${value}`),
              }))}
              value={by ?? "none"}
              onChange={(value) => change({ by: oneOf(projectGroupings, value) })}
              allowDeselect={false}
              w={200}
            />
            <Facets<ProjectState>
              label={t("projects.filter_state")}
              chosen={list<ProjectState>(state)}
              choose={(values) => change({ state: values.join(",") })}
              values={projectStates
                .filter((value) => facets?.state?.[value] || state?.includes(value))
                .map((value) => ({
                  value,
                  text: t(`projects.state.${value}`),
                  count: facets?.state?.[value] ?? 0,
                }))}
            />
            <Select
              aria-label={t("projects.sort_by")}
              data={(["state", ...projectSorts] as const).map((value) => ({
                value,
                label: t(`projects.sort.${value}`),
              }))}
              value={sort ?? "state"}
              onChange={(value) => change({ sort: oneOf(projectSorts, value) })}
              allowDeselect={false}
              w={190}
              ml="auto"
            />
          </FilterBar>
        </div>
      ) : null}
      <Stale query={query} title={t("projects.failed")} />
      {query.isPending ? <Loading rows={4} /> : null}
      {total > 0 ? (
        <ProjectTable key={by} projects={items} by={by} page={search.p ?? 1} go={(p) => change({ p })} />
      ) : query.data === undefined ? null : isFiltered || isScoped(scope) ? (
        <Empty
          icon={IconFolders}
          title={t("projects.no_match")}
          text={t("projects.no_match_text")}
          action={
            <Button variant="default" disabled={!isFiltered} onClick={() => change({ q: "", state: "" })}>
              {t("action.clear_filters")}
            </Button>
          }
        />
      ) : (
        <Empty icon={IconFolders} title={t("projects.empty")} text={t("projects.empty_text")} />
      )}
    </Card>
  );
}

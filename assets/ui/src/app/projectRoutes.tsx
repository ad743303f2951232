/** Addresses of the overview and of projects. */
import { createRoute, redirect } from "@tanstack/react-router";
import {
  type ProjectTab,
  projectGroupings,
  projectSorts,
  projectStates,
  projectTabs,
} from "../screens/projects/tabs";
import { root } from "./root";
import { screen } from "./screen";
import * as search from "./search";
import { type TimeSearch, timeSearch } from "./timeRange";

interface OverviewSearch {
  q?: string | undefined;
  state?: string | undefined;
  sort?: string | undefined;
  by?: string | undefined;
  /** The page of the table. */
  p?: number | undefined;
}
/** With the time of its graphs. */
interface ProjectSearch extends TimeSearch {
  tab?: ProjectTab | undefined;
}

const overviewSearch = (raw: search.Raw): OverviewSearch => ({
  q: search.text(raw.q),
  state: search.someOf(projectStates, raw.state),
  sort: search.oneOf(projectSorts, raw.sort),
  by: search.oneOf(projectGroupings, raw.by),
  p: search.page(raw.p),
});

const home = createRoute({
  getParentRoute: () => root,
  path: "/",
  validateSearch: overviewSearch,
  component: screen(() => import("../screens/home/Home"), "Home", "projects"),
});
const projects = createRoute({
  getParentRoute: () => root,
  path: "/projects",
  validateSearch: overviewSearch,
  beforeLoad: ({ search }) => {
    throw redirect({ to: "/", search, replace: true });
  },
});
const projectOne = createRoute({
  getParentRoute: () => root,
  path: "/projects/$id",
  validateSearch: (raw: search.Raw): ProjectSearch => ({
    ...timeSearch(raw),
    tab: search.oneOf(projectTabs, raw.tab),
  }),
  component: screen(
    () => import("../screens/projects/ProjectOne"),
    "ProjectOne",
    "projects",
    "routes",
    "rules",
    "monitors",
  ),
});

export const projectRoutes = [home, projects, projectOne] as const;

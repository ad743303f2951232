/**
 * Addresses of dashboards: own ones by name, those that come with the product below `built-in`, those of
 * Grafana below `/grafana`.
 */
import { createRoute } from "@tanstack/react-router";
import { dashboardSearch } from "../screens/dashboards/search";
import { root } from "./root";
import { screen } from "./screen";
import * as search from "./search";
import { ToGrafana } from "./ToGrafana";

interface NewSearch {
  /** The starting point: another dashboard, a built-in one, or expressions. */
  of?: string | undefined;
  built_in?: string | undefined;
  add?: string[] | undefined;
}

const dashboards = createRoute({
  getParentRoute: () => root,
  path: "/dashboards",
  validateSearch: (raw: search.Raw): { q?: string | undefined } => ({ q: search.text(raw.q) }),
  component: screen(() => import("../screens/dashboards/Dashboards"), "Dashboards", "dashboards"),
});
/** Two path segments, because a user's dashboard may be called `new`. */
const dashboardNew = createRoute({
  getParentRoute: () => dashboards,
  path: "add/new",
  validateSearch: (raw: search.Raw): NewSearch => ({
    of: search.text(raw.of),
    built_in: search.text(raw.built_in),
    add: search.longs(raw.add, 12),
  }),
  component: screen(() => import("../screens/dashboards/DashboardNew"), "DashboardNew", "dashboards"),
});
const dashboardImport = createRoute({
  getParentRoute: () => dashboards,
  path: "add/import",
  component: screen(() => import("../screens/dashboards/DashboardImport"), "DashboardImport", "dashboards"),
});
const builtIn = createRoute({
  getParentRoute: () => root,
  path: "/dashboards/built-in/$name",
  validateSearch: dashboardSearch,
  component: screen(() => import("../screens/dashboards/BuiltInOne"), "BuiltInOne", "dashboards", "graphs"),
});
const dashboardOne = createRoute({
  getParentRoute: () => root,
  path: "/dashboards/$name",
  validateSearch: dashboardSearch,
  component: screen(
    () => import("../screens/dashboards/DashboardOne"),
    "DashboardOne",
    "dashboards",
    "graphs",
  ),
});

const inGrafana = createRoute({ getParentRoute: () => root, path: "/grafana/$", component: ToGrafana });

export const dashboardRoutes = [
  dashboards.addChildren([dashboardNew, dashboardImport]),
  builtIn,
  dashboardOne,
  inGrafana,
] as const;

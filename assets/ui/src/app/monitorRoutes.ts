/** Addresses of the list of monitors, of the forms that add one, and of a monitor's page. */
import { createRoute, redirect } from "@tanstack/react-router";
import { monitorStates, monitorTypes } from "../api/monitors";
import type { GraphSearch } from "../parts/graphs/AddressGraphs";
import { root } from "./root";
import { screen } from "./screen";
import * as search from "./search";
import { timeSearch } from "./timeRange";

interface MonitorsSearch {
  q?: string | undefined;
  state?: string | undefined;
  type?: string | undefined;
  sort?: string | undefined;
  /** Id of a parent. */
  behind?: string | undefined;
}

const list = createRoute({
  getParentRoute: () => root,
  path: "/monitors",
  validateSearch: (raw: search.Raw): MonitorsSearch => ({
    q: search.text(raw.q),
    state: search.someOf(monitorStates, raw.state),
    type: search.someOf(monitorTypes, raw.type),
    sort: search.text(raw.sort),
    behind: search.text(raw.behind),
  }),
  component: screen(() => import("../screens/monitors/Monitors"), "Monitors", "monitors"),
});
const add = createRoute({
  getParentRoute: () => list,
  path: "add",
  component: screen(() => import("../screens/monitors/AddMonitor"), "AddMonitor", "monitors"),
});
const addHost = createRoute({
  getParentRoute: () => list,
  path: "add/host",
  component: screen(() => import("../screens/monitors/AddHost"), "AddHost", "hosts", "cluster"),
});
const addTarget = createRoute({
  getParentRoute: () => list,
  path: "add/target",
  component: screen(() => import("../screens/monitors/AddTarget"), "AddTarget", "targets"),
});
const addService = createRoute({
  getParentRoute: () => list,
  path: "add/service/$pack",
  component: screen(() => import("../screens/monitors/AddService"), "AddService", "packs"),
});
const one = createRoute({
  getParentRoute: () => root,
  path: "/monitors/$id",
  validateSearch: (raw: search.Raw): GraphSearch => ({ ...timeSearch(raw), metric: search.text(raw.metric) }),
  component: screen(
    () => import("../screens/monitors/MonitorOne"),
    "MonitorOne",
    "monitors",
    "thresholds",
    "maintenance",
    "dependencies",
  ),
});
const maintenance = createRoute({
  getParentRoute: () => root,
  path: "/maintenance",
  beforeLoad: () => {
    throw redirect({ to: "/silences", search: {}, replace: true });
  },
});

export const monitorRoutes = [
  list.addChildren([add, addHost, addTarget, addService]),
  one,
  maintenance,
] as const;

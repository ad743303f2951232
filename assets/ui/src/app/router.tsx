/** Every address of the portal. Screens are loaded when they are first needed. */
import { createRoute, createRouter } from "@tanstack/react-router";
import type { ActivityFilter } from "../api/audit";
import { firstAlerts, scopeOf } from "../api/queries";
import type { GraphSearch } from "../parts/graphs/AddressGraphs";
import type { Grouping } from "../screens/alerts/group";
import { boot } from "./boot";
import { dashboardRoutes } from "./dashboardRoutes";
import { exploreRoutes } from "./exploreRoutes";
import { helpRoutes } from "./helpRoutes";
import { hostRoutes } from "./hostRoutes";
import { monitorRoutes } from "./monitorRoutes";
import { notificationRoutes } from "./notificationRoutes";
import { projectRoutes } from "./projectRoutes";
import { queryClient } from "./queryClient";
import { reportRoutes } from "./reportRoutes";
import { root } from "./root";
import { ruleRoutes } from "./ruleRoutes";
import { ScreenError } from "./ScreenError";
import { screen } from "./screen";
import * as search from "./search";
import { systemRoutes } from "./systemRoutes";
import { type TimeSearch, timeSearch } from "./timeRange";

interface TargetSearch {
  q?: string | undefined;
  state?: string | undefined;
  job?: string | undefined;
}
interface TargetOneSearch extends GraphSearch {
  /** Which of its addresses the graphs are about. */
  address?: string | undefined;
}
interface AlertSearch {
  q?: string | undefined;
  state?: string | undefined;
  severity?: string | undefined;
  /** `false`: only unacknowledged alerts. */
  acknowledged?: string | undefined;
  group?: Grouping | undefined;
  region?: string | undefined;
}
interface HistorySearch extends ActivityFilter {
  /** The number of the open audit record. */
  record?: string | undefined;
  /** Two revisions to compare. */
  rev?: string | undefined;
  against?: string | undefined;
}

const healths = ["down", "unknown", "up"] as const;
const targets = createRoute({
  getParentRoute: () => root,
  path: "/targets",
  validateSearch: (raw: search.Raw): TargetSearch => ({
    q: search.text(raw.q),
    state: search.someOf(healths, raw.state),
    job: search.text(raw.job),
  }),
  component: screen(() => import("../screens/targets/Targets"), "Targets", "targets"),
});
const targetMany = createRoute({
  getParentRoute: () => root,
  path: "/targets/add",
  component: screen(() => import("../screens/targets/TargetMany"), "TargetMany", "targets"),
});
const targetNew = createRoute({
  getParentRoute: () => targets,
  path: "new",
  component: screen(() => import("../screens/targets/TargetNew"), "TargetNew", "targets"),
});
const targetOne = createRoute({
  getParentRoute: () => targets,
  path: "$name",
  validateSearch: (raw: search.Raw): TargetOneSearch => ({
    ...timeSearch(raw),
    address: search.text(raw.address),
    metric: search.text(raw.metric),
  }),
  component: screen(() => import("../screens/targets/TargetOne"), "TargetOne", "targets"),
});

const alertStates = ["firing", "pending", "silenced", "inhibited"] as const;
const groupings = ["project", "alertname", "none"] as const;
const alerts = createRoute({
  getParentRoute: () => root,
  path: "/alerts",
  validateSearch: (raw: search.Raw): AlertSearch => ({
    q: search.text(raw.q),
    state: search.someOf(alertStates, raw.state),
    severity: search.text(raw.severity),
    acknowledged: search.oneOf(["false", "true"] as const, raw.acknowledged),
    group: search.oneOf(groupings, raw.group),
    region: search.text(raw.region),
  }),
  // Prefetch while the screen loads, already when the pointer hovers over the link.
  beforeLoad: ({ search, cause }) => {
    if (cause !== "stay") void queryClient.prefetchQuery(firstAlerts(scopeOf(search), search));
  },
  component: screen(() => import("../screens/alerts/Alerts"), "Alerts"),
});
const alertOne = createRoute({
  getParentRoute: () => alerts,
  path: "$fingerprint",
  component: screen(() => import("../screens/alerts/AlertOne"), "AlertOne", "notifications", "timeline"),
});
const pastAlerts = createRoute({
  getParentRoute: () => root,
  path: "/alerts/past",
  validateSearch: (raw: search.Raw): { q?: string | undefined } & TimeSearch => ({
    q: search.text(raw.q),
    from: search.text(raw.from),
    to: search.text(raw.to),
  }),
  component: screen(() => import("../screens/alerts/PastAlerts"), "PastAlerts", "graphs", "past"),
});

const cluster = createRoute({
  getParentRoute: () => root,
  path: "/system/cluster",
  // Of the graphs.
  validateSearch: timeSearch,
  component: screen(() => import("../screens/cluster/Cluster"), "Cluster", "cluster"),
});
const log = createRoute({
  getParentRoute: () => cluster,
  path: "$node/$component",
  component: screen(() => import("../screens/cluster/Log"), "Log", "cluster"),
});

const history = createRoute({
  getParentRoute: () => root,
  path: "/system/history",
  validateSearch: (raw: search.Raw): HistorySearch => ({
    q: search.text(raw.q),
    kind: search.text(raw.kind),
    name: search.text(raw.name),
    by: search.text(raw.by),
    verb: search.text(raw.verb),
    outcome: search.oneOf(["done", "refused"] as const, raw.outcome),
    record: search.text(raw.record),
    rev: search.text(raw.rev),
    against: search.text(raw.against),
  }),
  component: screen(() => import("../screens/history/History"), "History", "history"),
});
const revision = createRoute({
  getParentRoute: () => history,
  path: "$revision",
  component: screen(() => import("../screens/history/Revision"), "Revision", "history"),
});

export const router = createRouter({
  routeTree: root.addChildren([
    targets.addChildren([targetNew, targetOne]),
    targetMany,
    alerts.addChildren([alertOne]),
    pastAlerts,
    cluster.addChildren([log]),
    history.addChildren([revision]),
    ...dashboardRoutes,
    ...exploreRoutes,
    ...helpRoutes,
    ...hostRoutes,
    ...monitorRoutes,
    ...projectRoutes,
    ...ruleRoutes,
    ...systemRoutes,
    ...reportRoutes,
    ...notificationRoutes,
  ]),
  basepath: boot.prefix === "" ? "/" : boot.prefix,
  parseSearch: search.parse,
  stringifySearch: search.stringify,
  defaultErrorComponent: ScreenError,
  defaultPreload: "intent",
  scrollRestoration: true,
});

declare module "@tanstack/react-router" {
  interface Register {
    router: typeof router;
  }
}

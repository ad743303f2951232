/** Addresses of monitored machines, of what runs there, of what can be monitored, and of where it is kept. */
import { createRoute, redirect } from "@tanstack/react-router";
import type { GraphSearch } from "../parts/graphs/AddressGraphs";
import type { Given } from "../screens/packs/draft";
import { root } from "./root";
import { screen } from "./screen";
import * as search from "./search";
import { timeSearch } from "./timeRange";

const hosts = createRoute({
  getParentRoute: () => root,
  path: "/hosts",
  component: screen(() => import("../screens/hosts/Hosts"), "Hosts", "hosts", "cluster"),
});
const host = createRoute({
  getParentRoute: () => hosts,
  path: "$name",
  validateSearch: (raw: search.Raw): GraphSearch => ({ ...timeSearch(raw), metric: search.text(raw.metric) }),
  // A machine has one page: that of its monitor.
  beforeLoad: ({ params, search }) => {
    throw redirect({ to: "/monitors/$id", params: { id: `host:${params.name}` }, search, replace: true });
  },
});

const exporters = createRoute({
  getParentRoute: () => root,
  path: "/exporters",
  component: screen(() => import("../screens/exporters/Exporters"), "Exporters", "exporters"),
});
const exporterNew = createRoute({
  getParentRoute: () => exporters,
  path: "new",
  // On which host it is wanted.
  validateSearch: (raw: search.Raw): { host?: string | undefined } => ({ host: search.text(raw.host) }),
  component: screen(() => import("../screens/exporters/ExporterNew"), "ExporterNew", "exporters", "channels"),
});
const exporter = createRoute({
  getParentRoute: () => exporters,
  path: "$name",
  component: screen(() => import("../screens/exporters/ExporterOne"), "ExporterOne", "exporters", "channels"),
});

const packs = createRoute({
  getParentRoute: () => root,
  path: "/packs",
  component: screen(() => import("../screens/packs/Packs"), "Packs", "packs"),
});
const pack = createRoute({
  getParentRoute: () => packs,
  path: "$name",
  validateSearch: (raw: search.Raw): Given => ({
    host: search.text(raw.host),
    fill: search.longs(raw.fill, 12),
  }),
  component: screen(() => import("../screens/packs/PackOne"), "PackOne", "packs"),
});

const remotes = createRoute({
  getParentRoute: () => root,
  path: "/remote-storages",
  component: screen(() => import("../screens/remote/Remotes"), "Remotes", "remote"),
});
const remoteNew = createRoute({
  getParentRoute: () => remotes,
  path: "new",
  component: screen(() => import("../screens/remote/RemoteNew"), "RemoteNew", "remote", "channels"),
});
const remote = createRoute({
  getParentRoute: () => remotes,
  path: "$name",
  component: screen(() => import("../screens/remote/RemoteOne"), "RemoteOne", "remote", "channels"),
});

const sources = createRoute({
  getParentRoute: () => root,
  path: "/sources",
  component: screen(() => import("../screens/sources/Sources"), "Sources", "sources"),
});
const sourceNew = createRoute({
  getParentRoute: () => sources,
  path: "new",
  component: screen(() => import("../screens/sources/SourceNew"), "SourceNew", "sources", "channels"),
});
const source = createRoute({
  getParentRoute: () => sources,
  path: "$name",
  component: screen(() => import("../screens/sources/SourceOne"), "SourceOne", "sources", "channels"),
});

export const hostRoutes = [
  packs.addChildren([pack]),
  hosts.addChildren([host]),
  exporters.addChildren([exporterNew, exporter]),
  remotes.addChildren([remoteNew, remote]),
  sources.addChildren([sourceNew, source]),
] as const;

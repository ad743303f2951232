/** Addresses of the settings, accounts, the audit, the topology and long-term storage. */
import { createRoute, redirect } from "@tanstack/react-router";
import { root } from "./root";
import { screen } from "./screen";
import * as search from "./search";

interface UsersSearch {
  tab?: UsersTab | undefined;
}

const usersTabs = ["roles", "sign_in"] as const;
export type UsersTab = (typeof usersTabs)[number];

/** The audit is a part of the history's page. */
function toHistory(raw: search.Raw, record?: string): never {
  const [q, by, verb = "all", outcome, kind, name] = ["q", "actor", "verb", "outcome", "kind", "name"].map(
    (key) => search.text(raw[key]),
  );
  throw redirect({
    to: "/system/history",
    search: { q, by, verb, outcome, kind, name, record },
    replace: true,
  });
}
const audit = createRoute({
  getParentRoute: () => root,
  path: "/system/audit",
  beforeLoad: ({ location }) => toHistory(search.parse(location.searchStr)),
});
const record = createRoute({
  getParentRoute: () => root,
  path: "/system/audit/$seq",
  beforeLoad: ({ location, params }) => toHistory(search.parse(location.searchStr), params.seq),
});
const account = createRoute({
  getParentRoute: () => root,
  path: "/account",
  component: screen(() => import("../screens/account/Account"), "Account", "account", "oncall", "wall"),
});
const users = createRoute({
  getParentRoute: () => root,
  path: "/system/users",
  validateSearch: (raw: search.Raw): UsersSearch => ({ tab: search.oneOf(usersTabs, raw.tab) }),
  component: screen(() => import("../screens/users/Users"), "Users", "users", "account", "channels", "wall"),
});
const user = createRoute({
  getParentRoute: () => users,
  path: "$name",
  beforeLoad: ({ params }) => {
    throw redirect({ to: "/people/$kind/$name", params: { kind: "user", name: params.name }, replace: true });
  },
});
const roleOne = () => import("../screens/users/RoleOne");
const roleNew = createRoute({
  getParentRoute: () => users,
  path: "new/role",
  component: screen(roleOne, "RoleOne", "users"),
});
const role = createRoute({
  getParentRoute: () => users,
  path: "role/$name",
  component: screen(roleOne, "RoleOne", "users"),
});
const general = createRoute({
  getParentRoute: () => root,
  path: "/system/general",
  component: screen(() => import("../screens/settings/General"), "General", "settings"),
});
const topology = createRoute({
  getParentRoute: () => root,
  path: "/system/topology",
  component: screen(() => import("../screens/topology/Topology"), "Topology", "topology"),
});
const storage = createRoute({
  getParentRoute: () => root,
  path: "/system/storage",
  component: screen(() => import("../screens/cluster/LongTerm"), "LongTerm", "cluster"),
});

const regions = createRoute({
  getParentRoute: () => root,
  path: "/system/regions",
  component: screen(() => import("../screens/regions/Regions"), "Regions", "regions"),
});
const region = createRoute({
  getParentRoute: () => root,
  path: "/system/regions/$name",
  component: screen(() => import("../screens/regions/RegionOne"), "RegionOne", "regions"),
});

export const systemRoutes = [
  general,
  topology,
  storage,
  audit,
  record,
  account,
  regions,
  region,
  users.addChildren([user, roleNew, role]),
] as const;

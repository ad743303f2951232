/** Routes of the notification screens: routing, people, channels, silences, notifications. */
import { createRoute, redirect } from "@tanstack/react-router";
import { type RoutesTab, routesTabs } from "../screens/routes/tabs";
import { root } from "./root";
import { screen } from "./screen";
import * as search from "./search";

interface RoutesSearch {
  tab?: RoutesTab | undefined;
}
interface PeopleSearch {
  tab?: PeopleTab | undefined;
}
interface OnCallSearch {
  /** A day of the week that is shown. */
  week?: string | undefined;
}
interface SilencesSearch {
  q?: string | undefined;
  state?: string | undefined;
}
interface SilenceNewSearch {
  /** Matchers, one a line. */
  m?: string | undefined;
  /** `30m`, `2h`, `1d` or `tomorrow`. */
  d?: string | undefined;
  /** Name of a silence to begin with. */
  from?: string | undefined;
}
interface NotificationsSearch {
  state?: string | undefined;
  receiver?: string | undefined;
  channel?: string | undefined;
  fingerprint?: string | undefined;
  before?: string | undefined;
}
interface ChannelNewSearch {
  /** The channel type; absent until it is chosen. */
  type?: string | undefined;
}

const peopleTabs = ["receivers"] as const;
type PeopleTab = (typeof peopleTabs)[number];
const silenceStates = ["active", "pending", "expired"] as const;
const receiptStates = ["pending", "delivered", "accepted", "failed", "merged"] as const;

const recipients = createRoute({
  getParentRoute: () => root,
  path: "/recipients",
  component: screen(() => import("../screens/recipients/Recipients"), "Recipients", "recipients"),
});

const routes = createRoute({
  getParentRoute: () => root,
  path: "/routes",
  validateSearch: (raw: search.Raw): RoutesSearch => ({ tab: search.oneOf(routesTabs, raw.tab) }),
  component: screen(() => import("../screens/routes/Routes"), "Routes", "routes", "people"),
});
const routesObject = () => import("../screens/routes/RoutesObject");
const routesNew = createRoute({
  getParentRoute: () => routes,
  path: "$kind",
  component: screen(routesObject, "RoutesObject", "routes", "people", "recipients"),
});
const routesOne = createRoute({
  getParentRoute: () => routes,
  path: "$kind/$name",
  component: screen(routesObject, "RoutesObject", "routes", "people", "recipients"),
});

const people = createRoute({
  getParentRoute: () => root,
  path: "/people",
  validateSearch: (raw: search.Raw): PeopleSearch => ({ tab: search.oneOf(peopleTabs, raw.tab) }),
  // Receivers were on this page in earlier releases.
  beforeLoad: ({ location, search: { tab } }) => {
    const [drawer, name] = /\/people\/receiver(?:\/([^/]+))?$/.exec(location.pathname) ?? [];
    const moved = { search: { tab: "receivers" }, replace: true } as const;
    if (name) throw redirect({ to: "/routes/$kind/$name", params: { kind: "receiver", name }, ...moved });
    if (drawer) throw redirect({ to: "/routes/$kind", params: { kind: "receiver" }, ...moved });
    if (tab === "receivers") throw redirect({ to: "/routes", ...moved });
  },
  component: screen(() => import("../screens/people/People"), "People", "people", "users", "recipients"),
});
const peopleObject = () => import("../screens/people/PeopleObject");
const peopleNew = createRoute({
  getParentRoute: () => people,
  path: "$kind",
  component: screen(peopleObject, "PeopleObject", "people", "users", "account", "channels", "oncall"),
});
const peopleOne = createRoute({
  getParentRoute: () => people,
  path: "$kind/$name",
  component: screen(peopleObject, "PeopleObject", "people", "users", "account", "channels", "oncall"),
});

const onCall = createRoute({
  getParentRoute: () => root,
  path: "/on-call",
  validateSearch: (raw: search.Raw): OnCallSearch => ({ week: search.text(raw.week) }),
  component: screen(() => import("../screens/oncall/OnCall"), "OnCall", "oncall", "recipients"),
});
const rotation = () => import("../screens/oncall/Rotation");
const rotationNew = createRoute({
  getParentRoute: () => onCall,
  path: "new",
  component: screen(rotation, "Rotation", "oncall"),
});
const rotationOne = createRoute({
  getParentRoute: () => onCall,
  path: "$name",
  component: screen(rotation, "Rotation", "oncall"),
});

const channels = createRoute({
  getParentRoute: () => root,
  path: "/channels",
  component: screen(() => import("../screens/channels/Channels"), "Channels", "channels", "recipients"),
});
const channelNew = createRoute({
  getParentRoute: () => channels,
  path: "new",
  validateSearch: (raw: search.Raw): ChannelNewSearch => ({ type: search.text(raw.type) }),
  component: screen(() => import("../screens/channels/ChannelNew"), "ChannelNew", "channels"),
});
const channelOne = createRoute({
  getParentRoute: () => channels,
  path: "$name",
  component: screen(() => import("../screens/channels/ChannelOne"), "ChannelOne", "channels"),
});

const silences = createRoute({
  getParentRoute: () => root,
  path: "/silences",
  validateSearch: (raw: search.Raw): SilencesSearch => ({
    q: search.text(raw.q),
    state: search.someOf(silenceStates, raw.state),
  }),
  component: screen(
    () => import("../screens/silences/Silences"),
    "Silences",
    "silences",
    "maintenance",
    "dependencies",
  ),
});
const silenceNew = createRoute({
  getParentRoute: () => silences,
  path: "new",
  validateSearch: (raw: search.Raw): SilenceNewSearch => ({
    m: search.long(raw.m),
    d: search.text(raw.d),
    from: search.text(raw.from),
  }),
  component: screen(() => import("../screens/silences/SilenceNew"), "SilenceNew", "silences"),
});
const silenceOne = createRoute({
  getParentRoute: () => silences,
  path: "$name",
  component: screen(() => import("../screens/silences/SilenceOne"), "SilenceOne", "silences"),
});

const notifications = createRoute({
  getParentRoute: () => root,
  path: "/notifications",
  validateSearch: (raw: search.Raw): NotificationsSearch => ({
    state: search.someOf(receiptStates, raw.state),
    receiver: search.text(raw.receiver),
    channel: search.text(raw.channel),
    fingerprint: search.text(raw.fingerprint),
    before: search.text(raw.before),
  }),
  component: screen(() => import("../screens/notifications/Notifications"), "Notifications", "notifications"),
});
const notificationOne = createRoute({
  getParentRoute: () => notifications,
  path: "$id",
  component: screen(
    () => import("../screens/notifications/NotificationOne"),
    "NotificationOne",
    "notifications",
  ),
});

export const notificationRoutes = [
  recipients,
  routes.addChildren([routesNew, routesOne]),
  people.addChildren([peopleNew, peopleOne]),
  onCall.addChildren([rotationNew, rotationOne]),
  channels.addChildren([channelNew, channelOne]),
  silences.addChildren([silenceNew, silenceOne]),
  notifications.addChildren([notificationOne]),
] as const;

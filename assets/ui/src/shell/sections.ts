/** The sections of the portal and their pages: the one list behind the navigation, the tabs, the keys and Ctrl-K. */
import {
  IconActivityHeartbeat,
  IconBell,
  IconChartLine,
  IconDashboard,
  IconLayoutDashboard,
  IconMathFunction,
  IconSend,
  IconSettings,
  type TablerIcon,
} from "@tabler/icons-react";
import { type LinkProps, useRouterState } from "@tanstack/react-router";
import { useMayEverywhere, useSession } from "../app/session";
import type core from "../locales/en/core.json";

type Title = `nav.${Exclude<keyof typeof core.nav, `${string}_one` | `${string}_other`>}`;

export interface SectionPage {
  to: NonNullable<LinkProps["to"]>;
  title: Title;
  /** On its tab, where the title would only repeat the section. */
  tab?: Title;
  /** `g` and this letter lead there. */
  key?: string;
  /** The role required in all projects. */
  role?: "viewer" | "admin";
  /** Users who may change this kind see the page without that role. */
  orChanges?: string;
  /** It has a tab only while it is open. */
  secondary?: boolean;
}

export interface Section {
  title: Title;
  icon: TablerIcon;
  /** The section's entry leads to the first. */
  pages: SectionPage[];
}

const all: Section[] = [
  {
    title: "nav.home",
    icon: IconLayoutDashboard,
    pages: [
      { to: "/", title: "nav.home", tab: "nav.tab_home", key: "h" },
      { to: "/projects", title: "nav.projects", key: "j", secondary: true },
      { to: "/report", title: "nav.report" },
    ],
  },
  {
    title: "nav.alerts",
    icon: IconBell,
    pages: [
      { to: "/alerts", title: "nav.alerts", tab: "nav.tab_alerts", key: "a" },
      { to: "/alerts/past", title: "nav.past_alerts" },
      { to: "/silences", title: "nav.silences", key: "s" },
    ],
  },
  {
    title: "nav.monitors",
    icon: IconActivityHeartbeat,
    pages: [
      { to: "/monitors", title: "nav.monitors", tab: "nav.tab_monitors", key: "m" },
      { to: "/packs", title: "nav.packs", role: "viewer", orChanges: "target", secondary: true },
      { to: "/hosts", title: "nav.hosts", role: "viewer", secondary: true },
      { to: "/exporters", title: "nav.exporters", role: "viewer", secondary: true },
      { to: "/targets", title: "nav.targets", key: "t", secondary: true },
      { to: "/sources", title: "nav.sources", role: "viewer", secondary: true },
    ],
  },
  {
    title: "nav.dashboards",
    icon: IconDashboard,
    pages: [{ to: "/dashboards", title: "nav.dashboards", key: "d" }],
  },
  { title: "nav.explore", icon: IconChartLine, pages: [{ to: "/explore", title: "nav.explore", key: "e" }] },
  { title: "nav.rules", icon: IconMathFunction, pages: [{ to: "/rules", title: "nav.rules", key: "r" }] },
  {
    title: "nav.notifying",
    icon: IconSend,
    pages: [
      { to: "/notifications", title: "nav.notifications", tab: "nav.tab_notifications", key: "n" },
      { to: "/recipients", title: "nav.recipients", key: "w" },
      { to: "/people", title: "nav.people", key: "p" },
      { to: "/on-call", title: "nav.on_call", key: "o" },
      { to: "/channels", title: "nav.channels", key: "c", role: "admin", orChanges: "channel" },
      { to: "/routes", title: "nav.routes", tab: "nav.tab_routes", role: "viewer", orChanges: "route" },
    ],
  },
  {
    title: "nav.settings",
    icon: IconSettings,
    pages: [
      { to: "/system/cluster", title: "nav.cluster", role: "viewer" },
      { to: "/system/general", title: "nav.general", role: "admin" },
      { to: "/system/users", title: "nav.users", role: "admin" },
      { to: "/system/topology", title: "nav.topology", role: "viewer", secondary: true },
      { to: "/system/storage", title: "nav.storage", role: "viewer", secondary: true },
      { to: "/remote-storages", title: "nav.remote", role: "viewer" },
      { to: "/system/regions", title: "nav.regions", role: "viewer" },
      { to: "/system/history", title: "nav.history", key: "y" },
    ],
  },
];

/** The page that a path belongs to: `/alerts/past` is not an alert. */
function pageAt(path: string): SectionPage | undefined {
  return all
    .flatMap(({ pages }) => pages)
    .filter(({ to }) => path === to || path.startsWith(`${to}/`))
    .sort((a, b) => b.to.length - a.to.length)[0];
}

/** The sections with the pages that the account may see, and which of them is open. */
export function useSections() {
  const roles = { viewer: useMayEverywhere("viewer"), admin: useMayEverywhere("admin") };
  const changes = useSession().session?.changes ?? [];
  const page = pageAt(useRouterState({ select: ({ matches }) => matches.at(-1)?.pathname ?? "" }));
  const isVisible = ({ role, orChanges = "" }: SectionPage) =>
    role === undefined || roles[role] || changes.includes(orChanges);
  const sections = all.map((section) => ({ ...section, pages: section.pages.filter(isVisible) }));
  const current = sections[all.findIndex(({ pages }) => pages.some((each) => each === page))];
  return { sections, current, page };
}

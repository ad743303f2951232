/**
 * The texts beside the core ones: one file `locales/LANGUAGE/AREA.json` each, loaded together with
 * the screens that name it. Its keys begin with the area: `t("cluster.title")`.
 */
import type account from "../locales/en/account.json";
import type channels from "../locales/en/channels.json";
import type cluster from "../locales/en/cluster.json";
import type dashboards from "../locales/en/dashboards.json";
import type dependencies from "../locales/en/dependencies.json";
import type explore from "../locales/en/explore.json";
import type exporters from "../locales/en/exporters.json";
import type factor from "../locales/en/factor.json";
import type first from "../locales/en/first.json";
import type graphs from "../locales/en/graphs.json";
import type help from "../locales/en/help.json";
import type history from "../locales/en/history.json";
import type hosts from "../locales/en/hosts.json";
import type jobs from "../locales/en/jobs.json";
import type maintenance from "../locales/en/maintenance.json";
import type monitors from "../locales/en/monitors.json";
import type notifications from "../locales/en/notifications.json";
import type oncall from "../locales/en/oncall.json";
import type packs from "../locales/en/packs.json";
import type palette from "../locales/en/palette.json";
import type past from "../locales/en/past.json";
import type people from "../locales/en/people.json";
import type plan from "../locales/en/plan.json";
import type projects from "../locales/en/projects.json";
import type recipients from "../locales/en/recipients.json";
import type regions from "../locales/en/regions.json";
import type remote from "../locales/en/remote.json";
import type report from "../locales/en/report.json";
import type routes from "../locales/en/routes.json";
import type rules from "../locales/en/rules.json";
import type settings from "../locales/en/settings.json";
import type signin from "../locales/en/signin.json";
import type silences from "../locales/en/silences.json";
import type sources from "../locales/en/sources.json";
import type targets from "../locales/en/targets.json";
import type thresholds from "../locales/en/thresholds.json";
import type timeline from "../locales/en/timeline.json";
import type topology from "../locales/en/topology.json";
import type users from "../locales/en/users.json";
import type wall from "../locales/en/wall.json";

export interface Areas {
  account: typeof account;
  channels: typeof channels;
  cluster: typeof cluster;
  dashboards: typeof dashboards;
  dependencies: typeof dependencies;
  jobs: typeof jobs;
  explore: typeof explore;
  exporters: typeof exporters;
  factor: typeof factor;
  first: typeof first;
  graphs: typeof graphs;
  help: typeof help;
  history: typeof history;
  hosts: typeof hosts;
  maintenance: typeof maintenance;
  monitors: typeof monitors;
  rules: typeof rules;
  targets: typeof targets;
  notifications: typeof notifications;
  oncall: typeof oncall;
  packs: typeof packs;
  palette: typeof palette;
  past: typeof past;
  people: typeof people;
  plan: typeof plan;
  projects: typeof projects;
  recipients: typeof recipients;
  regions: typeof regions;
  remote: typeof remote;
  report: typeof report;
  routes: typeof routes;
  settings: typeof settings;
  signin: typeof signin;
  silences: typeof silences;
  sources: typeof sources;
  thresholds: typeof thresholds;
  timeline: typeof timeline;
  topology: typeof topology;
  users: typeof users;
  wall: typeof wall;
}

export type Area = keyof Areas;

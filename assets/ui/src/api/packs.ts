/** Packs, which set up monitoring from one form, and the services that they monitor. */
import { queryOptions } from "@tanstack/react-query";
import { type Done, reason, write } from "./changes";
import { call, get } from "./http";
import type { MonitorType } from "./monitors";
import type { Of, Plan, Schemas } from "./types";

export interface PackField {
  name: string;
  type: "text" | "secret" | "list" | "words" | "hosts" | "project" | "lines" | "headers" | "flag";
  title: string;
  help: string;
  /** The allowed values; empty = any. */
  choices: string[];
  default: string;
  optional: boolean;
  /** Rarely needed, so it is collapsed. */
  advanced?: boolean;
}

/** The objects that a pack declared for one service. */
export interface PackService {
  name: string;
  /** Empty if it was given no name. */
  title: string;
  /** `exporter/mysqld-db-1` */
  objects: string[];
}

export interface Pack {
  name: string;
  /** None for a built-in one. */
  version?: string | null;
  /** A newer version that a bundle has brought. */
  update?: string | null;
  title: string;
  type: MonitorType;
  about: string;
  fields: PackField[];
  /** The exporter that hosts run for it; absent if the service exposes metrics itself. */
  program?: string | null;
  /** No bundle has the program. */
  program_missing: boolean;
  /** Set if its exporter can run on the nodes. */
  central?: Schemas["CentralAccess"] | null;
  /** It is added once, for everything of its kind. */
  single?: boolean;
  /** A service must be given a name. */
  needs_name?: boolean;
  /** The built-in dashboard; none where one is declared with the first service. */
  dashboard?: string | null;
  /** Markdown that begins with a title. */
  manual: string;
  services: PackService[];
}

/** A form that is filled in. */
export interface Filled {
  title?: string;
  values: Record<string, string | string[]>;
  /** Passwords. */
  secrets: Record<string, string>;
}

export const packs = (language: string) =>
  queryOptions({
    queryKey: ["packs", language],
    queryFn: ({ signal }) => get<Pack[]>("/api/v1/packs", { language }, signal),
  });

const pathOf = (pack: string) => `/api/v1/packs/${encodeURIComponent(pack)}/services`;
const pathTo = (pack: string, service: string) => `${pathOf(pack)}/${encodeURIComponent(service)}`;

/** A dry run of adding a service. Texts of alerts and graphs are in this language. */
export function foreseeService(pack: string, body: Filled, language: string): Promise<Plan> {
  return call<Plan>("POST", pathOf(pack), { params: { language, dry_run: true }, body });
}

export function monitor(pack: string, body: Filled, language: string, why: string): Promise<Done> {
  return write("POST", pathOf(pack), { params: { language }, body, headers: reason(why) });
}

export type ServiceForm = Of<"ServiceForm", { values: Filled["values"] }>;

export const serviceForm = (pack: string, service: string) =>
  queryOptions({
    queryKey: ["packs", "form", pack, service],
    queryFn: ({ signal }) => get<ServiceForm>(pathTo(pack, service), {}, signal),
  });

/** Fields that `body` leaves out stay as they are. */
export function foreseeEdit(pack: string, service: string, body: Filled, language: string): Promise<Plan> {
  return call<Plan>("PATCH", pathTo(pack, service), { params: { language, dry_run: true }, body });
}

export function editService(
  pack: string,
  service: string,
  body: Filled,
  language: string,
  why: string,
): Promise<Done> {
  return write("PATCH", pathTo(pack, service), { params: { language }, body, headers: reason(why) });
}

export type Login = Of<"LoginTrial", { finding: "up" | "partial" | "failed" | "untried" }>;

/** The nodes try to log in with a new or changed form; nothing is saved. */
export async function tryLogin(pack: string, service: string | undefined, form: Filled): Promise<Login[]> {
  const { logins } = await call<{ logins?: Login[] | null }>(
    service ? "PATCH" : "POST",
    service ? pathTo(pack, service) : pathOf(pack),
    { params: { dry_run: true }, body: { ...form, try_login: true } },
  );
  return logins ?? [];
}

type Finding = "up" | "redirect" | "status" | "encoding" | "missing" | "excluded" | "unreachable" | "blocked";

export function tryWebsite(
  body: { [Field in keyof Schemas["WebsiteTrial"]]: Schemas["WebsiteTrial"][Field] | undefined },
) {
  return call<Of<"WebsiteTrialResult", { finding: Finding }>>("POST", "/api/v1/websites/trial", { body });
}

/** A dry run of removing a service. */
export function foreseeStop(pack: string, service: string): Promise<Plan> {
  return call<Plan>("DELETE", pathTo(pack, service), { params: { dry_run: true } });
}

export function stopMonitoring(pack: string, service: string, why: string): Promise<Done> {
  return write("DELETE", pathTo(pack, service), { headers: reason(why) });
}

/** Adds the pack's missing alerts, for all of its monitors. */
export function addAlerts(pack: string, language: string): Promise<Done> {
  return write("POST", `/api/v1/packs/${encodeURIComponent(pack)}/alerts`, { params: { language } });
}

export function addMissingAlerts(language: string): Promise<Done> {
  return write("POST", "/api/v1/missing-alerts", { params: { language } });
}

const updatePath = (pack: string) => `/api/v1/packs/${encodeURIComponent(pack)}/update`;

export function foreseeUpdate(pack: string): Promise<Plan> {
  return call<Plan>("POST", updatePath(pack), { params: { dry_run: true } });
}

export function updatePack(pack: string, why: string): Promise<Done> {
  return write("POST", updatePath(pack), { headers: reason(why) });
}

/** The line for PowerShell; no `pin` where the node speaks no TLS. Administrators only. */
export const windowsInstaller = () =>
  queryOptions({
    queryKey: ["members", "installer"],
    queryFn: ({ signal }) =>
      get<{ windows_line: string; pin?: string | null }>("/api/v1/host-installer", {}, signal),
  });

/** Packs, which set up monitoring from one form, and the services that they monitor. */
import { queryOptions } from "@tanstack/react-query";
import { type Done, reason, write } from "./changes";
import { call, get } from "./http";
import type { MonitorType } from "./monitors";
import type { Of, Plan, Schemas } from "./types";

export type PackField = Of<
  "PackField",
  { type: "text" | "secret" | "list" | "words" | "hosts" | "project" | "lines" | "headers" | "flag" }
>;

export type Pack = Of<"PackLine", { type: MonitorType; fields: PackField[] }>;

/** A form that is filled in. */
export type Filled = Pick<
  Of<
    "ServiceChange",
    { title?: string; values: Record<string, string | string[]>; secrets: Record<string, string> }
  >,
  "title" | "values" | "secrets"
>;

type ServicePlan = Of<"MonitorOutcome", Pick<Plan, "changes" | "affected">>;

export const packs = (language: string) =>
  queryOptions({
    queryKey: ["packs", language],
    queryFn: ({ signal }): Promise<Pack[]> => get("/api/v1/packs", { params: { language }, signal }),
  });

/** A dry run of adding a service. Texts of alerts and graphs are in this language. */
export function foreseeService(pack: string, body: Filled, language: string): Promise<ServicePlan> {
  return call("POST", "/api/v1/packs/{pack}/services", {
    path: { pack },
    params: { language, dry_run: true },
    body,
  });
}

export function monitor(pack: string, body: Filled, language: string, why: string): Promise<Done> {
  return write("POST", "/api/v1/packs/{pack}/services", {
    path: { pack },
    params: { language },
    body,
    headers: reason(why),
  });
}

export type ServiceForm = Of<"ServiceForm", { values: Filled["values"] }>;

export const serviceForm = (pack: string, service: string) =>
  queryOptions({
    queryKey: ["packs", "form", pack, service],
    queryFn: ({ signal }): Promise<ServiceForm> =>
      get("/api/v1/packs/{pack}/services/{service}", { path: { pack, service }, signal }),
  });

/** Fields that `body` leaves out stay as they are. */
export function foreseeEdit(
  pack: string,
  service: string,
  body: Filled,
  language: string,
): Promise<ServicePlan> {
  return call("PATCH", "/api/v1/packs/{pack}/services/{service}", {
    path: { pack, service },
    params: { language, dry_run: true },
    body,
  });
}

export function editService(
  pack: string,
  service: string,
  body: Filled,
  language: string,
  why: string,
): Promise<Done> {
  return write("PATCH", "/api/v1/packs/{pack}/services/{service}", {
    path: { pack, service },
    params: { language },
    body,
    headers: reason(why),
  });
}

export type Login = Of<"LoginTrial", { finding: "up" | "partial" | "failed" | "untried" }>;

/** The nodes try to log in with a new or changed form; nothing is saved. */
export async function tryLogin(pack: string, service: string | undefined, form: Filled): Promise<Login[]> {
  const trial = { params: { dry_run: true }, body: { ...form, try_login: true } };
  const { logins } = service
    ? await call("PATCH", "/api/v1/packs/{pack}/services/{service}", { path: { pack, service }, ...trial })
    : await call("POST", "/api/v1/packs/{pack}/services", { path: { pack }, ...trial });
  return (logins ?? []) as Login[];
}

type Finding = "up" | "redirect" | "status" | "encoding" | "missing" | "excluded" | "unreachable" | "blocked";

export function tryWebsite(
  body: Partial<Schemas["WebsiteTrial"]>,
): Promise<Of<"WebsiteTrialResult", { finding: Finding }>> {
  return call("POST", "/api/v1/websites/trial", { body });
}

export function tryEndpoint(body: Partial<Schemas["EndpointTrial"]>) {
  return call("POST", "/api/v1/endpoints/trial", { body });
}

/** A dry run of removing a service. */
export function foreseeStop(pack: string, service: string): Promise<Plan> {
  return call("DELETE", "/api/v1/packs/{pack}/services/{service}", {
    path: { pack, service },
    params: { dry_run: true },
  });
}

export function stopMonitoring(pack: string, service: string, why: string): Promise<Done> {
  return write("DELETE", "/api/v1/packs/{pack}/services/{service}", {
    path: { pack, service },
    headers: reason(why),
  });
}

/** Adds the pack's missing alerts, for all of its monitors. */
export function addAlerts(pack: string, language: string): Promise<Done> {
  return write("POST", "/api/v1/packs/{pack}/alerts", { path: { pack }, params: { language } });
}

export function addMissingAlerts(language: string): Promise<Done> {
  return write("POST", "/api/v1/missing-alerts", { params: { language } });
}

export function foreseeUpdate(pack: string): Promise<Plan> {
  return call("POST", "/api/v1/packs/{pack}/update", { path: { pack }, params: { dry_run: true } });
}

export function updatePack(pack: string, why: string): Promise<Done> {
  return write("POST", "/api/v1/packs/{pack}/update", { path: { pack }, headers: reason(why) });
}

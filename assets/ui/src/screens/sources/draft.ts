/** Converts between a source's form and its spec. */
import type { RecordType, SourceResource, SourceSpec, SourceType } from "../../api/sources";
import type { Named } from "../../parts/form/Editor";
import { first, isBetween, isDuration, isName, isUrl } from "../../parts/form/rules";
import type { Faults } from "../../parts/form/useFields";
import { basicOf, type LoginDraft, loginFaults } from "../channels/login";

export const types = ["csv", "json", "consul", "http-sd", "dns"] as const satisfies readonly SourceType[];
export const records = ["SRV", "A", "AAAA"] as const satisfies readonly RecordType[];

export interface Draft extends Named, LoginDraft {
  type: SourceType;
  url: string;
  datacenter: string;
  services: string[];
  tags: string[];
  filter: string;
  names: string[];
  record: RecordType;
  port: string;
  interval: string;
  project: string;
  job: string;
  prune: boolean;
  max_removed: string;
}

export function draftOf(existing: SourceResource | undefined): Draft {
  const spec: Partial<SourceSpec> = existing?.spec ?? {};
  const { basic_auth: basic, token_secret: token } = spec;
  return {
    name: existing?.name ?? "",
    title: spec.title ?? "",
    type: spec.type ?? "csv",
    url: spec.url ?? "",
    datacenter: spec.datacenter ?? "",
    services: spec.services ?? [],
    tags: spec.tags ?? [],
    filter: spec.filter ?? "",
    names: spec.names ?? [],
    record: spec.record ?? "SRV",
    port: spec.port ? String(spec.port) : "",
    login: basic ? "password" : token ? "token" : "none",
    username: basic?.username ?? "",
    secret: basic?.password_secret ?? token ?? "",
    ca: spec.ca ?? "",
    interval: spec.interval ?? "1m",
    project: spec.project ?? "",
    job: spec.job ?? "",
    prune: spec.prune ?? true,
    max_removed: String(spec.max_removed ?? 20),
  };
}

/** Other types provide the port themselves. */
export const hasPort = ({ type, record }: Draft) => type !== "consul" && (type !== "dns" || record !== "SRV");

/** Hidden fields are not validated. */
export function faultsOf(draft: Draft): Faults<Draft> {
  const { name, type, url, names, port, interval, job } = draft;
  const dns = type === "dns";
  return {
    name: first([name !== "", "required"], [isName(name), "name"]),
    url: first([dns || url !== "", "required"], [dns || isUrl(url), "url"]),
    names: first([!dns || names.length > 0, "required"]),
    port: hasPort(draft)
      ? first([!dns || port !== "", "required"], [port === "" || isBetween(port, 1, 65_535), "port"])
      : undefined,
    ...(dns ? {} : loginFaults(draft)),
    interval: first([interval !== "", "required"], [isDuration(interval), "duration"]),
    job: first([job === "" || isName(job), "name"]),
    max_removed: first([!draft.prune || isBetween(draft.max_removed, 0, 100), "percent"]),
  };
}

/** Omits fields of other types; fields that the form does not show are kept from `before`. */
export function specOf(draft: Draft, before: Partial<SourceSpec> = {}): SourceSpec {
  const { type, login } = draft;
  const [consul, dns] = [type === "consul", type === "dns"];
  const optional = (text: string, has = true) => (has && text.trim() !== "" ? text.trim() : undefined);
  const port = draft.port === "" ? undefined : Number(draft.port);
  const listed = (texts: string[], has: boolean) => (has && texts.length > 0 ? texts : undefined);
  const spec: { [Field in keyof SourceSpec]: SourceSpec[Field] | undefined } = {
    ...before,
    type,
    title: optional(draft.title),
    url: optional(draft.url, !dns),
    datacenter: optional(draft.datacenter, consul),
    services: listed(draft.services, consul),
    tags: listed(draft.tags, consul),
    filter: optional(draft.filter, consul),
    names: listed(draft.names, dns),
    record: dns && draft.record !== "SRV" ? draft.record : undefined,
    port: hasPort(draft) ? port : consul ? before.port : undefined,
    token_secret: optional(draft.secret, !dns && login === "token"),
    basic_auth: dns ? undefined : basicOf(draft),
    ca: optional(draft.ca, !dns),
    interval: draft.interval === "1m" ? undefined : draft.interval,
    project: optional(draft.project),
    job: optional(draft.job),
    prune: draft.prune ? undefined : false,
    max_removed:
      draft.max_removed === "20" || !isBetween(draft.max_removed, 0, 100)
        ? undefined
        : Number(draft.max_removed),
  };
  return Object.fromEntries(
    Object.entries(spec).filter(([, value]) => value !== undefined),
  ) as unknown as SourceSpec;
}

/** A target as the form holds it, and what it means as declared objects. */
import type { Declared } from "../../api/changes";
import type { Labels, TargetSpec } from "../../api/types";

export interface Draft {
  /** Its id, derived from the title or the first address. */
  name: string;
  title: string;
  job: string;
  project: string;
  /** `host:port` or a URL each. */
  addresses: string[];
  /** `name=value` each. */
  labels: string[];
  /** The shard that scrapes it; `undefined` derives it from the addresses. */
  shard?: string | undefined;
  /** Its addresses are URLs or names for a prober, which only the server can check. */
  isProbed?: boolean;
  /** How its URLs are requested. */
  scrape?: Scrape;
  /** A new password for the user in `scrape`. */
  password?: string;
  /** Fields of the spec that the form does not show, such as a website's check. */
  rest?: object;
}

export type Scrape = NonNullable<TargetSpec["scrape"]>;

export const emptyDraft: Draft = { name: "", title: "", job: "", project: "", addresses: [], labels: [] };

/** The only project, or `default` where there is none. Empty until they are loaded. */
export function defaultProject(names: readonly string[], isLoaded: boolean): string {
  const [only = "default", ...others] = names;
  return isLoaded && others.length === 0 ? only : "";
}

/** The job decides the monitor's type and alerts: `node` would make a machine of an application. */
export const defaultJob = (address = "") => (address.endsWith(":9100") ? "node" : "app");

export type Field = keyof Draft;
/** The key below `targets.invalid` that says what is wrong. */
export type Fault = "name" | "project" | "required" | "addresses" | "address" | "label" | "labels_twice";

const NAME = /^[a-z0-9]([a-z0-9._-]{0,251}[a-z0-9])?$/;
const LABEL = /^[a-zA-Z_][a-zA-Z0-9_]*=/;

/** `host:port`, with IPv6 in brackets. The server checks more. */
export function isAddress(text: string): boolean {
  const found = /^(\[[0-9a-fA-F:.]+\]|[^\s:/[\]]+):(\d{1,5})$/.exec(text);
  const port = Number(found?.[2]);
  return found !== null && port > 0 && port < 65_536;
}

const isUrl = (text: string) => /^https?:\/\/\S+$/.test(text);

/** The addresses as the server takes them: all as URLs if one is, or if there is a login. The server moves that into a secret. */
export function requestsOf({
  addresses,
  isProbed,
  scrape = {},
  password,
}: Draft): Pick<TargetSpec, "targets" | "scrape"> {
  const { basic_auth: login, ...options } = scrape;
  if (isProbed || !(addresses.some(isUrl) || login?.username)) return { targets: addresses };
  const urls = addresses.map((it) => (isUrl(it) ? it : `http://${it}/metrics`));
  if (!login?.username) return { targets: urls, scrape: options };
  if (!password) return { targets: urls, scrape };
  const prefix = `://${encodeURIComponent(login.username)}:${encodeURIComponent(password)}@`;
  return { targets: urls.map((it) => it.replace("://", () => prefix)), scrape: options };
}

/** Takes the logins out of pasted URLs, so that no password is shown, or becomes a part of the name. */
export function withAddresses(draft: Draft, texts: readonly string[]): Partial<Draft> {
  const login = /^(https?:\/\/)([^/?#:]*):([^/?#]*)@/;
  const [, , user, password = ""] = texts.map((it) => login.exec(it)).find(Boolean) ?? [];
  const plain = texts.map((it) => it.replace(login, "$1"));
  // An address that is stored already stays as it is: it is a label of the series.
  const addresses = [...new Set(plain.map((it) => (draft.addresses.includes(it) ? it : addressOf(it))))];
  if (user === undefined) return { addresses };
  const basic_auth = { username: decoded(user), password_secret: "" };
  return { addresses, scrape: { ...draft.scrape, basic_auth }, password: decoded(password) };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** `host:port` of a pasted URL that says no more than that. */
export function addressOf(text: string): string {
  const host = /^http:\/\/([^/?#@]+)(\/|\/metrics)?$/.exec(text)?.[1];
  return host === undefined ? text : ([host, `${host}:80`].find(isAddress) ?? text);
}

/** Client-side validation, by field. */
export function faultsOf(draft: Draft): Partial<Record<Field, Fault>> {
  const faults: Partial<Record<Field, Fault>> = {};
  if (draft.addresses.length === 0) faults.addresses = "addresses";
  else if (!draft.isProbed && !draft.addresses.every((it) => isAddress(it) || isUrl(it)))
    faults.addresses = "address";
  const login = draft.scrape?.basic_auth;
  if (login?.username && !login.password_secret && !draft.password) faults.password = "required";
  for (const field of ["name", "job", "project"] as const) {
    if (draft[field] === "") faults[field] = "required";
    else if (!NAME.test(draft[field])) faults[field] = "name";
  }
  const names = draft.labels.map((label) => label.slice(0, label.indexOf("=")));
  if (!draft.labels.every((label) => LABEL.test(label))) faults.labels = "label";
  else if (new Set(names).size < names.length) faults.labels = "labels_twice";
  return faults;
}

/** A name for what is scraped at this address: `db-1-lan-9100`. */
export function nameFor(address: string): string {
  return address
    .toLowerCase()
    .replace(/^https?:\/\//, "")
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^-+|-+$/g, "")
    .slice(0, 120);
}

/** A target may name its shard. */
type PinnedSpec = TargetSpec & { shard?: number | null };

export function specOf(draft: Draft): PinnedSpec {
  const labels: Labels = Object.fromEntries(
    draft.labels.map((label) => [label.slice(0, label.indexOf("=")), label.slice(label.indexOf("=") + 1)]),
  );
  return {
    ...draft.rest,
    ...(draft.title.trim() === "" ? {} : { title: draft.title.trim() }),
    job: draft.job,
    project: draft.project,
    ...requestsOf(draft),
    ...(draft.labels.length > 0 ? { labels } : {}),
    ...(draft.shard === undefined ? {} : { shard: Number(draft.shard) }),
  };
}

export function draftOf(name: string, spec: PinnedSpec): Draft {
  const { job, project, targets, labels, shard, scrape, title = "", ...rest } = spec;
  return {
    name,
    title,
    job,
    project,
    addresses: targets,
    labels: Object.entries(labels ?? {}).map(([label, value]) => `${label}=${value}`),
    shard: shard == null ? undefined : String(shard),
    ...(scrape ? { scrape } : targets.every(isAddress) ? {} : { isProbed: true }),
    ...(Object.keys(rest).length > 0 ? { rest } : {}),
  };
}

/** The target, preceded by the project and the scrape job where these are new. */
export function documentsOf(draft: Draft, known: { jobs: string[]; projects: string[] }): Declared[] {
  const documents: Declared[] = [];
  if (!known.projects.includes(draft.project))
    documents.push({ kind: "project", name: draft.project, spec: {} });
  if (!known.jobs.includes(draft.job)) documents.push({ kind: "scrape-job", name: draft.job, spec: {} });
  documents.push({ kind: "target", name: draft.name, spec: specOf(draft) });
  return documents;
}

/** A target as the form holds it, and what it means as declared objects. */
import type { Declared } from "../../api/changes";
import type { Labels, TargetSpec } from "../../api/types";

export interface Draft {
  /** Its id, derived from the title or the first address. */
  name: string;
  title: string;
  job: string;
  project: string;
  /** `host:port` each. */
  addresses: string[];
  /** `name=value` each. */
  labels: string[];
  /** The shard that scrapes it; `undefined` derives it from the addresses. */
  shard?: string | undefined;
  /** Its addresses are URLs or names for a prober, which only the server can check. */
  isProbed?: boolean;
  /** Fields of the spec that the form does not show, such as a website's check. */
  rest?: object;
}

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

/** `host:port` of a pasted URL. Another scheme or path needs its own scrape job, so such a URL stays as it is. */
export function addressOf(text: string): string {
  const host = /^http:\/\/([^/?#@]+)(\/|\/metrics)?$/.exec(text)?.[1];
  return host === undefined ? text : ([host, `${host}:80`].find(isAddress) ?? text);
}

/** Client-side validation, by field. */
export function faultsOf(draft: Draft): Partial<Record<Field, Fault>> {
  const faults: Partial<Record<Field, Fault>> = {};
  if (draft.addresses.length === 0) faults.addresses = "addresses";
  else if (!draft.isProbed && !draft.addresses.every(isAddress)) faults.addresses = "address";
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
    targets: draft.addresses,
    ...(draft.labels.length > 0 ? { labels } : {}),
    ...(draft.shard === undefined ? {} : { shard: Number(draft.shard) }),
  };
}

export function draftOf(name: string, spec: PinnedSpec): Draft {
  const { job, project, targets, labels, shard, title = "", ...rest } = spec;
  return {
    name,
    title,
    job,
    project,
    addresses: targets,
    labels: Object.entries(labels ?? {}).map(([label, value]) => `${label}=${value}`),
    shard: shard == null ? undefined : String(shard),
    ...(targets.every(isAddress) ? {} : { isProbed: true }),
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

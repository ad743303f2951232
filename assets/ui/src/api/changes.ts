/** Writes to the configuration. When the server refuses, every function throws `Problem` and nothing is changed. */
import { call, type Params } from "./http";
import type { Chosen } from "./recipients";
import type { Labels, Plan, Schemas, TestResult } from "./types";

/** An object to delete. */
export interface Removed {
  kind: string;
  name: string;
  delete: true;
  /** Refused when the object is at another revision. */
  if_match?: string;
}

/** An object to create or replace. */
export interface Declared<Spec = unknown> {
  kind: string;
  name: string;
  labels?: Labels;
  /** Refused when the object is at another revision. */
  if_match?: string;
  spec: Spec;
}

/** An item of a batch. */
export type Change = Declared | Removed | Chosen;

/** The result of a write; `revision` is needed to undo it. */
export interface Done {
  revision: string | undefined;
  /** What it did to monitors, such as leaving them without an outage alert. */
  warnings?: string[];
  /** The lines of its plan, where `ApplyDialog` wrote it. */
  changes?: Plan["changes"];
}

/** A dry run of a batch: its changes and errors. Nothing is written. */
export function plan(documents: Change[]): Promise<Plan> {
  return call<Plan>("POST", "/api/v1/apply", { params: { dry_run: true }, body: documents });
}

/** Writes a batch, all or nothing; `why` is kept in the history. */
export function apply(documents: Change[], why = ""): Promise<Done> {
  return write("POST", "/api/v1/apply", { body: documents, headers: reason(why) });
}

/** Replaces one object, if it still is at `revision`. */
export function replace(plural: string, document: Declared, revision: string, why = ""): Promise<Done> {
  return write("PUT", `/api/v1/${plural}/${encodeURIComponent(document.name)}`, {
    body: document,
    headers: { "If-Match": `"${revision}"`, ...reason(why) },
  });
}

/** Creates one object, unless its name is taken. */
export function create(plural: string, document: Declared, why = ""): Promise<Done> {
  return write("PUT", `/api/v1/${plural}/${encodeURIComponent(document.name)}`, {
    body: document,
    headers: { "If-None-Match": "*", ...reason(why) },
  });
}

/** Deletes one object, if it is still at the revision that was shown. */
export function remove(plural: string, object: { name: string; revision: string }): Promise<Done> {
  return write("DELETE", `/api/v1/${plural}/${encodeURIComponent(object.name)}`, {
    headers: { "If-Match": `"${object.revision}"` },
  });
}

/** Adds addresses to those that channels may connect to. */
export async function allowOutgoing(addresses: readonly string[]): Promise<Done> {
  const { items } = await call<{ items: Schemas["SettingsResource"][] }>("GET", "/api/v1/settings");
  const [stored] = items;
  const outgoing = stored?.spec.outgoing;
  const allow = [...new Set([...(outgoing?.allow ?? []), ...addresses])];
  const guard = stored ? { labels: stored.labels, if_match: stored.revision } : {};
  return apply([
    {
      kind: "settings",
      name: "default",
      ...guard,
      spec: { ...stored?.spec, outgoing: { ...outgoing, allow } },
    },
  ]);
}

/** What to undo: a whole revision, or its change to one object. */
export interface Reverted {
  revision: string;
  object?: { kind: string; name: string };
  /** Also where an object changed again since; those later changes are lost. */
  force?: boolean;
}

/** Undoes a revision, or a part of it, by a new one. */
export function revert(what: Reverted, why = ""): Promise<Done> {
  return write("POST", pathOf(what), { params: paramsOf(what), headers: reason(why) });
}

/** A dry run of the undo. Nothing is written. */
export function foreseeRevert(what: Reverted): Promise<Plan> {
  return call<Plan>("POST", pathOf(what), { params: { ...paramsOf(what), dry_run: true } });
}

function pathOf({ revision }: Reverted): string {
  return `/api/v1/history/${encodeURIComponent(revision)}/revert`;
}

function paramsOf({ object, force }: Reverted): Params {
  return { ...object, force: force || undefined };
}

const ABOUT_MONITORS = /\(WK-106[01]\)$/;

/** Sends a write and returns its revision. */
export async function write(
  method: string,
  path: string,
  options: { body?: unknown; params?: Params; headers?: Record<string, string> },
): Promise<Done> {
  let revision: string | undefined;
  let ofHeader: string[] = [];
  const seen = (headers: Headers) => {
    revision = indexOf(headers);
    ofHeader = headers.get("X-WK-Warning")?.split(",").map(decodeURIComponent) ?? [];
  };
  const body = await call<{ warnings?: string[] } | undefined>(method, path, { ...options, seen });
  const warnings = [...ofHeader, ...(body?.warnings ?? []).filter((it) => ABOUT_MONITORS.test(it))];
  return warnings.length > 0 ? { revision, warnings } : { revision };
}

/** Headers are ASCII: the reason goes percent-encoded. */
export function reason(why: string): Record<string, string> {
  return why === "" ? {} : { "X-WK-Why": encodeURIComponent(why) };
}

function indexOf(headers: Headers): string | undefined {
  return headers.get("X-WK-Index") ?? undefined;
}

/** Sends a real test message to a receiver or channel, and returns the service's response. */
export async function sendTest(plural: "receivers" | "channels", name: string): Promise<TestResult[]> {
  const path = `/api/v1/${plural}/${encodeURIComponent(name)}/test`;
  return (await call<{ results: TestResult[] }>("POST", path)).results;
}

/** Dismisses a fault, so that it is no longer listed. */
export function dismissFault(code: string, object: string): Promise<void> {
  return call("POST", `/api/v1/faults/${encodeURIComponent(code)}/dismiss`, { body: { object } });
}

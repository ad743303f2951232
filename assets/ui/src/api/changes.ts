/** Writes to the configuration. When the server refuses, every function throws `Problem` and nothing is changed. */
import { call, type Options, type Untyped, untypedCall } from "./http";
import type { Chosen } from "./recipients";
import type { Method, Plural, Route } from "./routes";
import type { Labels, Plan, TestResult } from "./types";

/** An object to delete. */
export type Removed = {
  kind: string;
  name: string;
  delete: true;
  /** Refused when the object is at another revision. */
  if_match?: string;
};

/** An object to create or replace. */
export type Declared<Spec = unknown> = {
  kind: string;
  name: string;
  labels?: Labels;
  /** Refused when the object is at another revision. */
  if_match?: string;
  spec: Spec;
};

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
  return call("POST", "/api/v1/apply", { params: { dry_run: true }, body: documents });
}

/** Writes a batch, all or nothing; `why` is kept in the history. */
export function apply(documents: Change[], why = ""): Promise<Done> {
  return write("POST", "/api/v1/apply", { body: documents, headers: reason(why) });
}

/** Replaces one object, if it still is at `revision`. */
export function replace(plural: Plural, document: Declared, revision: string, why = ""): Promise<Done> {
  return put(plural, document, { "If-Match": `"${revision}"`, ...reason(why) });
}

/** Creates one object, unless its name is taken. */
export function create(plural: Plural, document: Declared, why = ""): Promise<Done> {
  return put(plural, document, { "If-None-Match": "*", ...reason(why) });
}

function put(plural: Plural, document: Declared, headers: Record<string, string>): Promise<Done> {
  // A form's spec may be incomplete: the server says what is wrong with it.
  return write("PUT", `/api/v1/${plural}/{name}`, {
    path: { name: document.name },
    body: document as never,
    headers,
  });
}

/** Deletes one object, if it is still at the revision that was shown. */
export function remove(plural: Plural, object: { name: string; revision: string }): Promise<Done> {
  return write("DELETE", `/api/v1/${plural}/{name}`, {
    path: { name: object.name },
    headers: { "If-Match": `"${object.revision}"` },
  });
}

/** Adds addresses to those that channels may connect to. */
export async function allowOutgoing(addresses: readonly string[]): Promise<Done> {
  const { items } = await call("GET", "/api/v1/settings");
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
  return write("POST", "/api/v1/history/{revision}/revert", {
    path: { revision: what.revision },
    params: paramsOf(what),
    headers: reason(why),
  });
}

/** A dry run of the undo. Nothing is written. */
export function foreseeRevert(what: Reverted): Promise<Plan> {
  return call("POST", "/api/v1/history/{revision}/revert", {
    path: { revision: what.revision },
    params: { ...paramsOf(what), dry_run: true },
  });
}

function paramsOf({ object, force }: Reverted) {
  return { ...object, force: force || undefined };
}

const ABOUT_MONITORS = /\(WK-106[01]\)$/;

/** Sends a write and returns its revision. */
export async function write<M extends Method, R extends Route<M>>(
  method: M,
  route: R,
  ...[options]: Options<M, R>
): Promise<Done> {
  let revision: string | undefined;
  let ofHeader: string[] = [];
  const seen = (headers: Headers) => {
    revision = indexOf(headers);
    ofHeader = headers.get("X-WK-Warning")?.split(",").map(decodeURIComponent) ?? [];
  };
  const body = await untypedCall<Partial<Pick<Plan, "warnings">> | undefined>(method, route, {
    ...(options as Untyped),
    seen,
  });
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
  return (await call("POST", `/api/v1/${plural}/{name}/test`, { path: { name } })).results;
}

/** Dismisses a fault, so that it is no longer listed. */
export function dismissFault(code: string, object: string): Promise<void> {
  return call("POST", "/api/v1/faults/{code}/dismiss", { path: { code }, body: { object } });
}

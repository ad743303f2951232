/** Converts between an exporter's form and its spec. */
import {
  type ExporterProgram,
  type ExporterResource,
  type ExporterSecret,
  type ExporterSpec,
  type ObservedExporter,
  placeOf,
} from "../../api/hosts";
import type { Health } from "../../api/types";
import type { Named } from "../../parts/form/Editor";
import { areMatchers, first, isBetween, isName, slug } from "../../parts/form/rules";
import type { Faults } from "../../parts/form/useFields";

export interface Draft extends Named {
  program: string;
  hosts: string[];
  matchers: string[];
  /** On the nodes, too. */
  central: boolean;
  /** Empty = a free one. */
  port: string;
  /** One flag per line. */
  parameters: string;
  /** One variable per line. */
  environment: string;
  secrets: Secret[];
  project: string;
  /** `name=value` each. */
  labels: string[];
}

export interface Secret {
  /** A variable, or `--flag` for a file. */
  into: string;
  /** Empty to omit it. */
  secret: string;
}

const pairs = (texts: string[]) =>
  Object.fromEntries(
    texts.map((text) => {
      const at = text.indexOf("=");
      return at < 0 ? [text.trim(), ""] : [text.slice(0, at).trim(), text.slice(at + 1).trim()];
    }),
  );
const linesOf = (text: string) => text.split("\n").filter((line) => line.trim() !== "");
/** Flags may be pasted with their hyphens. */
const bare = (flag: string) => flag.trim().replace(/^-+/, "");
const written = (pairs: Record<string, string> = {}) =>
  Object.entries(pairs).map(([name, value]) => (value === "" ? name : `${name}=${value}`));

const secretOf = ({ secret, parameter, variable }: ExporterSecret): Secret => ({
  into: parameter ? `--${parameter}` : (variable ?? ""),
  secret,
});

export function draftOf(existing: ExporterResource | undefined, host = ""): Draft {
  const spec: Partial<ExporterSpec> = existing?.spec ?? {};
  return {
    name: existing?.name ?? "",
    title: spec.title ?? "",
    program: spec.program ?? "",
    hosts: spec.hosts ?? (host === "" ? [] : [host]),
    matchers: spec.matchers ?? [],
    central: spec.central ?? false,
    port: spec.port ? String(spec.port) : "",
    parameters: written(spec.parameters).join("\n"),
    environment: written(spec.environment).join("\n"),
    secrets: (spec.secrets ?? []).map(secretOf),
    project: spec.project ?? "",
    labels: written(spec.labels),
  };
}

/** A program's initial values; sets a name only if there is none yet. */
export function startWith(
  program: ExporterProgram,
  { name }: Draft,
  taken: readonly string[],
): Partial<Draft> {
  const usual = slug(program.name.replace(/_exporter$/, ""));
  const names = [usual, ...taken.map((_, at) => `${usual}-${at + 2}`)];
  return {
    program: program.name,
    port: program.port ? String(program.port) : "",
    parameters: written(program.parameters).join("\n"),
    environment: written(program.environment).join("\n"),
    secrets: program.secrets.map((into) => ({ into, secret: "" })),
    ...(name === "" ? { name: names.find((free) => !taken.includes(free)) ?? usual } : {}),
  };
}

export function faultsOf(draft: Draft): Faults<Draft> {
  const { name, program, hosts, matchers, central, port, environment, labels } = draft;
  const arePairs = (texts: string[]) => texts.every((text) => /^\s*[\w.-]+\s*=/.test(text));
  return {
    name: first([name !== "", "required"], [isName(name), "name"]),
    program: first([program !== "", "required"]),
    hosts: first([central || hosts.length + matchers.length > 0, "required"]),
    matchers: first([areMatchers(matchers), "matcher"]),
    port: first([port === "" || isBetween(port, 1, 65_535), "port"]),
    environment: first([arePairs(linesOf(environment)), "pairs"]),
    labels: first([arePairs(labels), "pairs"]),
  };
}

/** Fields that the form does not show stay as they were `before`. */
export function specOf(draft: Draft, before: Partial<ExporterSpec> = {}): ExporterSpec {
  const { asks, moved_from, moved_labels, titles } = before;
  const given = <Value extends object>(name: string, value: Value) =>
    Object.keys(value).length === 0 ? {} : { [name]: value };
  const flags = linesOf(draft.parameters).map(bare);
  const secrets = draft.secrets.filter(({ secret }) => secret !== "");
  return {
    ...(draft.title.trim() === "" ? {} : { title: draft.title.trim() }),
    program: draft.program,
    ...given("hosts", draft.hosts),
    ...given("matchers", draft.matchers),
    ...(draft.central ? { central: true } : {}),
    ...(draft.port === "" ? {} : { port: Number(draft.port) }),
    ...given("parameters", pairs(flags)),
    ...given("environment", pairs(linesOf(draft.environment))),
    ...given(
      "secrets",
      secrets.map(({ into, secret }) =>
        into.startsWith("-") ? { secret, parameter: bare(into) } : { secret, variable: into.trim() },
      ),
    ),
    ...(typeof moved_from === "string" ? { moved_from } : {}),
    ...(moved_labels ? { moved_labels } : {}),
    ...(asks ? { asks } : {}),
    ...(titles ? { titles } : {}),
    ...(draft.project === "" ? {} : { project: draft.project }),
    ...given("labels", pairs(draft.labels)),
  };
}

/** The spec without one host; `undefined` if no machine would run it any more. */
export function withoutHost(spec: ExporterSpec, host: string): ExporterSpec | undefined {
  const hosts = (spec.hosts ?? []).filter((each) => each !== host);
  return hosts.length > 0 || spec.central ? { ...spec, hosts } : undefined;
}

/** The exporter's state from the point of view of a user waiting for metrics. */
export type Look = ObservedExporter["state"] | "coming" | "unscraped";

/** A machine that is to run it. */
export interface Place {
  machine: string;
  isNode: boolean;
  seen: ObservedExporter | null;
  look: Look;
}

/** On hosts, then on nodes, whose series have its own name. */
export function placesOf(
  { name, observed }: Pick<ExporterResource, "name" | "observed">,
  health: ReadonlyMap<string, Health> | undefined,
): Place[] {
  const places = (machines: Record<string, ObservedExporter | null> = {}, isNode: boolean) =>
    Object.entries(machines).map(([machine, seen]) => {
      const status = lookOf(seen, health?.get(placeOf(name, isNode ? name : machine)));
      return { machine, isNode, seen, look: status };
    });
  return [...places(observed?.hosts, false), ...places(observed?.nodes, true)];
}

/** The host may not have received it yet, and Prometheus may not have scraped it. */
export function lookOf(seen: ObservedExporter | null | undefined, health: Health | undefined): Look {
  if (!seen) return "coming";
  return seen.state === "running" && health !== "up" ? "unscraped" : seen.state;
}

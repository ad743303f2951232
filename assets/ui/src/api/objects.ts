/** Kinds of declared objects that are few enough to be read at once, such as receivers and channels. */
import { queryOptions } from "@tanstack/react-query";
import { get } from "./http";
import type { ResponseOf } from "./routes";
import type { Schemas } from "./types";

export type ObjectKind = keyof typeof plurals;

/** What the API gives for each kind. */
export type Objects = {
  [Kind in ObjectKind]: ResponseOf<"GET", `/api/v1/${(typeof plurals)[Kind]}/{name}`>;
};
type Page<Kind extends ObjectKind> = Omit<Schemas["TeamPage"], "items"> & { items: Objects[Kind][] };

export const plurals = {
  team: "teams",
  contact: "contacts",
  rotation: "rotations",
  receiver: "receivers",
  channel: "channels",
  policy: "policies",
  route: "routes",
  "time-interval": "time-intervals",
  inhibition: "inhibitions",
  silence: "silences",
  maintenance: "maintenances",
  dependency: "dependencies",
  threshold: "thresholds",
  secret: "secrets",
  project: "projects",
  department: "departments",
  host: "hosts",
  exporter: "exporters",
  job: "jobs",
  "remote-storage": "remote-storages",
  source: "sources",
  role: "roles",
  settings: "settings",
} as const;

export type Spec<Kind extends ObjectKind> = Objects[Kind]["spec"];

/** The API's largest page. */
const LIMIT = 1000;

/** All objects of a kind, by name. */
export const objects = <Kind extends ObjectKind>(kind: Kind) =>
  queryOptions({
    queryKey: [plurals[kind], "all"],
    queryFn: ({ signal }) =>
      get(`/api/v1/${plurals[kind as ObjectKind]}`, { params: { limit: LIMIT }, signal }) as Promise<
        Page<Kind>
      >,
    staleTime: 30_000,
  });

/** One object, as it is now. */
export const object = <Kind extends ObjectKind>(kind: Kind, name: string) =>
  queryOptions({
    queryKey: [plurals[kind], "one", name],
    queryFn: ({ signal }) =>
      get(`/api/v1/${plurals[kind as ObjectKind]}/{name}`, { path: { name }, signal }) as Promise<
        Objects[Kind]
      >,
  });

/** An object's display name. */
export function titleOf(object: { name: string; spec: unknown }): string {
  const { title } = object.spec as { title?: string };
  return title || object.name;
}

/** Kinds of declared objects that are few enough to be read at once, such as receivers and channels. */
import { queryOptions } from "@tanstack/react-query";
import type { ExporterResource } from "./hosts";
import { get } from "./http";
import type { QuietHours, RotationResource } from "./onCall";
import type { RemoteStorageResource } from "./remoteStorages";
import type { SourceResource } from "./sources";
import type { Schemas } from "./types";

/** What the API gives for each kind, and the path it is under. */
export interface Objects {
  team: Schemas["TeamResource"];
  contact: Schemas["ContactResource"] & {
    spec: { channels?: string[]; quiet_hours?: QuietHours | null };
  };
  rotation: RotationResource;
  receiver: Schemas["ReceiverResource"] & { spec: { rotation?: string | null } };
  channel: Schemas["ChannelResource"];
  policy: Schemas["PolicyResource"];
  route: Schemas["RouteResource"];
  "time-interval": Schemas["TimeIntervalResource"];
  inhibition: Schemas["InhibitionResource"];
  silence: Schemas["SilenceResource"];
  maintenance: Schemas["MaintenanceResource"];
  dependency: Schemas["DependencyResource"];
  threshold: Schemas["ThresholdResource"];
  secret: Schemas["SecretResource"];
  project: Schemas["ProjectResource"];
  department: Schemas["DepartmentResource"];
  host: Schemas["HostResource"];
  exporter: ExporterResource;
  job: Schemas["JobResource"];
  "remote-storage": RemoteStorageResource;
  source: SourceResource;
  role: Schemas["RoleResource"];
  settings: Schemas["SettingsResource"];
}
export type ObjectKind = keyof Objects;

export const plurals: Record<ObjectKind, string> = {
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
};

export type Spec<Kind extends ObjectKind> = Objects[Kind]["spec"];

/** The API's largest page. */
const LIMIT = 1000;

/** All objects of a kind, by name. */
export const objects = <Kind extends ObjectKind>(kind: Kind) =>
  queryOptions({
    queryKey: [plurals[kind], "all"],
    queryFn: ({ signal }) =>
      get<{ items: Objects[Kind][]; total: number }>(`/api/v1/${plurals[kind]}`, { limit: LIMIT }, signal),
    staleTime: 30_000,
  });

/** One object, as it is now. */
export const object = <Kind extends ObjectKind>(kind: Kind, name: string) =>
  queryOptions({
    queryKey: [plurals[kind], "one", name],
    queryFn: ({ signal }) =>
      get<Objects[Kind]>(`/api/v1/${plurals[kind]}/${encodeURIComponent(name)}`, {}, signal),
  });

/** An object's display name. */
export function titleOf(object: { name: string; spec: unknown }): string {
  const { title } = object.spec as { title?: string };
  return title || object.name;
}

/** Monitored machines that run the agent: their reports, and whether Prometheus reaches them. */
import { queryOptions } from "@tanstack/react-query";
import type { Deployment, Renewal } from "./deployments";
import { get } from "./http";
import type { Objects } from "./objects";
import type { Health, Labels } from "./types";

/** A problem of a host. */
export interface Wrong {
  what:
    | "clock"
    | "disk-full"
    | "disk-read-only"
    | "same-machine"
    | "same-key"
    | "agent"
    | "exporter"
    | "service";
  /** The disk, exporter or other hosts concerned, or an error message. */
  about: string;
  /** The clock offset in milliseconds, or the free bytes of a disk. */
  value?: number | null;
  message: string;
}

export interface Disk {
  mount: string;
  size_bytes: number;
  free_bytes: number;
  read_only: boolean;
}

/** The state of a host, as its agent reports it. */
export interface ObservedHost {
  at: string;
  version: string;
  os: string;
  kernel: string;
  arch: string;
  processors: number;
  memory_bytes: number;
  disks: Disk[];
  addresses: string[];
  clock_ahead_ms?: number | null;
  /** By name; absent if the agent is too old to run declared exporters. */
  exporters?: Record<string, ObservedExporter>;
  /** What runs there and could be monitored, but is not. */
  found?: FoundService[];
  /** It runs Docker or Podman, and root has not allowed the agent to read it. */
  containers_need_permission?: boolean;
  wrong: Wrong[];
}

/** A program that listens on a host. */
export interface FoundService {
  /** The pack that can monitor it. */
  pack: string;
  /** Such as `MariaDB`, if the host has identified it; the version is then known too. */
  product?: string | null;
  version?: string | null;
  /** The container or Compose service that it runs in. */
  container?: string | null;
  port: number;
  /** Values for the pack's form that were discovered. */
  values: Record<string, string>;
}

/** The state of an exporter on one host. */
export interface ObservedExporter {
  state: "running" | "starting" | "failing" | "waiting";
  version: string;
  since: string;
  /** None = not yet. */
  first_scrape?: string | null;
  port?: number | null;
  /** Only for operators, like the log. */
  error?: string | null;
  log: string[];
}

/** A secret that an exporter reads from a file, or from its environment. */
export interface ExporterSecret {
  secret: string;
  parameter?: string | null;
  variable?: string | null;
}

export interface ExporterSpec {
  title?: string;
  /** The names of single addresses of `asks`. */
  titles?: Record<string, string>;
  program: string;
  hosts?: string[];
  matchers?: string[];
  /** On the nodes, too. */
  central?: boolean;
  /** Its series keep the labels of this host; empty for the nodes. */
  moved_from?: string | null;
  moved_labels?: Labels;
  port?: number | null;
  parameters?: Record<string, string>;
  environment?: Record<string, string>;
  secrets?: ExporterSecret[];
  /** Remote machines that it queries, such as network devices. */
  asks?: { path: string; targets: string[]; params?: Record<string, string> } | null;
  project?: string | null;
  labels?: Labels;
}

/** A declared exporter, and its state on each host. */
export interface ExporterResource {
  kind?: "exporter";
  name: string;
  labels: Labels;
  spec: ExporterSpec;
  revision: string;
  created: string;
  updated: string;
  by: string;
  observed?: {
    /** `null` if the host has not reported on it yet. */
    hosts: Record<string, ObservedExporter | null>;
    /** On nodes, where it is to run there. */
    nodes?: Record<string, ObservedExporter | null>;
    /** Hosts that it names and that have not enrolled. */
    missing: string[];
    /** Its deployment in progress. */
    deployment?: Deployment;
    /** The rollout of a newer version, or why the last one failed. */
    renewal?: Renewal;
  };
}

/** A program that hosts can run, with the defaults of its form. */
export interface ExporterProgram {
  name: string;
  title: string;
  versions: { version: string; machines: string[] }[];
  port?: number | null;
  parameters: Record<string, string>;
  environment: Record<string, string>;
  /** Variables that hold a password. */
  secrets: string[];
}

/** Those in the cluster's bundles. */
export const exporterPrograms = () =>
  queryOptions({
    queryKey: ["exporters", "programs"],
    queryFn: ({ signal }) => get<ExporterProgram[]>("/api/v1/exporter-programs", {}, signal),
  });

/** A host's latest report; `undefined` before the first one, or if its agent is too old to report. */
export function observed(host: Objects["host"]): ObservedHost | undefined {
  return (host as { observed?: ObservedHost }).observed;
}

/** The job of the exporter that every host runs. The `instance` of its series is the host's name. */
export const hostJob = "node_exporter";

/** The command that installs the agent on a machine. */
export interface HostInstaller {
  /** To be run on that machine; it prompts for a token. */
  line: string;
  servers: string[];
  /** Absent if the node has no TLS, in which case the download is not authenticated. */
  pin?: string | null;
}

/** Administrators only. */
export const hostInstaller = () =>
  queryOptions({
    queryKey: ["members", "installer"],
    queryFn: ({ signal }) => get<HostInstaller>("/api/v1/host-installer", {}, signal),
  });

interface Vector {
  data: { result: { metric: Labels; value: [number, string] }[] };
}

/** Whether Prometheus reaches them; one that is missing was not scraped yet. */
async function health(query: string, key: (of: Labels) => string, signal: AbortSignal) {
  const { data } = await get<Vector>("/prometheus/api/v1/query", { query }, signal);
  const of = ([, value]: [number, string]): Health => (value === "1" ? "up" : "down");
  return new Map(data.result.map(({ metric, value }) => [key(metric), of(value)]));
}

/** By name of the host. */
export const hostHealth = () =>
  queryOptions({
    queryKey: ["hosts", "health"],
    queryFn: ({ signal }) => health(`up{job="${hostJob}"}`, ({ instance = "" }) => instance, signal),
    refetchInterval: 10_000,
    retry: 1,
  });

/** The key of an exporter on one host in `exporterHealth`. */
export const placeOf = (exporter: string, host: string) => `${exporter} ${host}`;

/** By exporter and host: `placeOf`. */
export const exporterHealth = () =>
  queryOptions({
    queryKey: ["exporters", "health"],
    queryFn: ({ signal }) =>
      health('up{exporter!=""}', ({ exporter = "", instance = "" }) => placeOf(exporter, instance), signal),
    refetchInterval: 5_000,
    retry: 1,
  });

/** Monitored machines that run the agent: their reports, and whether Prometheus reaches them. */

import { queryOptions } from "@tanstack/react-query";
import { get } from "./http";
import { getPrometheus, queryPath } from "./prometheus";
import type { Health, Labels, Schemas } from "./types";

/** A problem of a host. */
export type Wrong = Schemas["Wrong"];

export type Disk = Schemas["Disk"];

/** The state of a host, as its agent reports it. */
export type ObservedHost = Schemas["ObservedHost"];

/** A program that listens on a host. */
export type FoundService = Schemas["FoundService"];

/** The state of an exporter on one host. */
export type ObservedExporter = Schemas["ObservedExporter"];

/** A secret that an exporter reads from a file, or from its environment. */
export type ExporterSecret = Schemas["ExporterSecret"];

export type ExporterSpec = Schemas["Exporter"];

/** A declared exporter, and its state on each host. */
export type ExporterResource = Schemas["ExporterResource"];

/** A program that hosts can run, with the defaults of its form. */
export type ExporterProgram = Schemas["ExporterProgram"];

/** Those in the cluster's bundles. */
export const exporterPrograms = () =>
  queryOptions({
    queryKey: ["exporters", "programs"],
    queryFn: ({ signal }) => get("/api/v1/exporter-programs", { signal }),
  });

/** The job of the exporter that every host runs. The `instance` of its series is the host's name. */
export const hostJob = "node_exporter";

/** Administrators only. */
export const hostInstaller = () =>
  queryOptions({
    queryKey: ["members", "installer"],
    queryFn: ({ signal }) => get("/api/v1/host-installer", { signal }),
  });

interface Vector {
  data: { result: { metric: Labels; value: [number, string] }[] };
}

/** Whether Prometheus reaches them; one that is missing was not scraped yet. */
async function health(query: string, key: (of: Labels) => string, signal: AbortSignal) {
  const { data } = await getPrometheus<Vector>(queryPath("query"), { query }, signal);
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

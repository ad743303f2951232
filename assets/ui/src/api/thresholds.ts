/** The checks of a monitor: the alerting rules that watch it, with their thresholds. */
import { queryOptions } from "@tanstack/react-query";
import { get } from "./http";
import type { Labels, Schemas } from "./types";

export type MonitorCheck = Schemas["MonitorCheck"];
export type CheckThreshold = Schemas["CheckThreshold"];

export interface MonitorRef {
  id: string;
  name: string;
  /** Empty if it belongs to none. */
  project: string;
}

export const monitorChecks = (id: string) =>
  queryOptions({
    queryKey: ["thresholds", "checks", id],
    queryFn: ({ signal }) =>
      get<MonitorCheck[]>(`/api/v1/monitors/${encodeURIComponent(id)}/checks`, {}, signal),
  });

const IDENTITY = ["project", "job", "exporter", "via"];

/** The monitor that an alert with these labels is about, or null. A rule may drop any label but the instance. */
export const monitorOfAlert = (labels: Labels) =>
  queryOptions({
    queryKey: ["monitors", "of-alert", labels],
    enabled: Boolean(labels.instance),
    queryFn: async ({ signal }) => {
      const params = { q: labels.instance, project: labels.project, limit: 200 };
      const page = await get<{ items: (MonitorRef & { labels: Labels })[] }>(
        "/api/v1/monitors",
        params,
        signal,
      );
      const isIt = (own: Labels) =>
        own.instance === labels.instance &&
        IDENTITY.every((name) => !labels[name] || labels[name] === own[name]);
      return page.items.find((monitor) => isIt(monitor.labels)) ?? null;
    },
  });

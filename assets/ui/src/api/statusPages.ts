/** Public status pages and their notes. */
import { queryOptions } from "@tanstack/react-query";
import { type Done, write } from "./changes";
import { get } from "./http";
import type { Labels, Schemas } from "./types";

export const noteStatuses = ["investigating", "identified", "monitoring", "resolved", "info"] as const;

export interface ServiceGroup {
  name?: string;
  services: { name: string; monitor: string; degraded_by_alerts?: boolean | undefined }[];
}

export interface StatusNote {
  at: string;
  status?: (typeof noteStatuses)[number];
  text: string;
}

export interface StoredStatusPage {
  name: string;
  labels: Labels;
  revision: string;
  spec: {
    title: string;
    project?: string | null;
    logo?: string | null;
    groups: ServiceGroup[];
    notes?: StatusNote[];
  };
}

export type StatusPageItem = Schemas["StatusPageItem"];

const pathOf = (name: string) => `/api/v1/status-pages/${encodeURIComponent(name)}`;

export const statusPages = () =>
  queryOptions({
    queryKey: ["status-pages", "observed"],
    queryFn: ({ signal }) => get<Schemas["StatusPageList"]>("/api/v1/observed/status-pages", {}, signal),
  });

export const storedStatusPages = () =>
  queryOptions({
    queryKey: ["status-pages", "all"],
    queryFn: ({ signal }) =>
      get<{ items: StoredStatusPage[] }>("/api/v1/status-pages", { limit: 1000 }, signal),
  });

export const addNote = (page: string, body: { text: string; status: string }): Promise<Done> =>
  write("POST", `${pathOf(page)}/notes`, { body });

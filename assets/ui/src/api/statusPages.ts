/** Public status pages and their notes. */
import { queryOptions } from "@tanstack/react-query";
import { type Done, write } from "./changes";
import { get } from "./http";
import type { Defaulted, Schemas } from "./types";

export const noteStatuses = ["investigating", "identified", "monitoring", "resolved", "info"] as const;

export type ServiceGroup = Schemas["StatusGroup"];

export type StatusNote = Defaulted<Schemas["StatusNote"], "status">;

export type StoredStatusPage = Pick<Schemas["StatusPageResource"], "name" | "labels" | "revision"> & {
  spec: Omit<Schemas["StatusPage"], "notes"> & { notes?: StatusNote[] };
};

export type StatusPageItem = Schemas["StatusPageItem"];

export const statusPages = () =>
  queryOptions({
    queryKey: ["status-pages", "observed"],
    queryFn: ({ signal }) => get("/api/v1/observed/status-pages", { signal }),
  });

export const storedStatusPages = () =>
  queryOptions({
    queryKey: ["status-pages", "all"],
    queryFn: ({ signal }) => get("/api/v1/status-pages", { params: { limit: 1000 }, signal }),
  });

export const addNote = (page: string, body: { text: string; status: string }): Promise<Done> =>
  write("POST", "/api/v1/status-pages/{name}/notes", { path: { name: page }, body });

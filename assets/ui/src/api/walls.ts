/** Wall links, which show a page on an unattended screen, and the queries of such a screen. */

import { queryOptions } from "@tanstack/react-query";
import { call, get, isTransient, Problem } from "./http";
import type { Of, Schemas } from "./types";

/** A page that can hang on a wall, as links name it. */
export type WallPage = "overview" | `dashboard/${string}` | `built-in/${string}`;

export type WallLink = Of<"WallLink", { page: WallPage }>;

export type NewWallLink = Of<"NewWallLink", { page: WallPage }>;

/** The response is the only time that the token is shown. */
export type MadeWallLink = Schemas["MadeWallLink"];

/** What a screen shows. */
export type WallView = Of<"WallView", { page: WallPage }>;

/** The user's own links; all links for an admin. */
export const wallLinks = () =>
  queryOptions({
    queryKey: ["tokens", "walls"],
    queryFn: ({ signal }): Promise<Of<"WallLinks", { items: WallLink[] }>> =>
      get("/api/v1/wall-links", { signal }),
  });

export function makeWallLink(body: NewWallLink): Promise<MadeWallLink> {
  return call("POST", "/api/v1/wall-links", { body });
}

export function endWallLink(name: string): Promise<void> {
  return call("DELETE", "/api/v1/wall-links/{name}", { path: { name } });
}

/** A frozen node accepts the request and never responds. */
const PATIENCE_MS = 10_000;
const BEAT_MS = 15_000;
/** An ended link is polled rarely, because it can become valid again when a role is restored. */
const ENDED_MS = 60_000;

/** Whether the link is still valid, which also shows whether the portal responds. */
export const wallView = () =>
  queryOptions({
    queryKey: ["wall"],
    queryFn: async ({ signal }): Promise<WallView> => {
      const late = new AbortController();
      const end = () => late.abort();
      const timer = setTimeout(end, PATIENCE_MS);
      signal.addEventListener("abort", end);
      try {
        return await get("/api/v1/wall", { signal: late.signal });
      } catch (error) {
        throw late.signal.aborted && !signal.aborted ? new Problem({ status: 0 }) : error;
      } finally {
        clearTimeout(timer);
      }
    },
    refetchInterval: ({ state }) => (state.error && !isTransient(state.error) ? ENDED_MS : BEAT_MS),
    staleTime: 0,
    // A node that has just started may not have heard of a new link yet.
    retry: 2,
  });

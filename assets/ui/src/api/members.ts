/** Adding and removing machines: join tokens, and the removal of a node. */

import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { JoinToken, Level, MadeJoinToken, Of } from "./types";

/** The remaining join tokens, without their secrets. Administrators only. */
export const joinTokens = () =>
  queryOptions({
    queryKey: ["join-tokens"],
    queryFn: ({ signal }): Promise<Of<"JoinTokens", { items: JoinToken[] }>> =>
      get("/api/v1/join-tokens", { signal }),
  });

/** Creates a token for a number of machines and seconds. The response is the only time that it is shown. */
export function makeJoinToken(
  expires_in_s: number,
  uses: number,
  role: "node" | "host" = "node",
  addresses: string[] = [],
  project?: string,
): Promise<MadeJoinToken> {
  // A node of an older version refuses a field that it does not know.
  const only = addresses.length > 0 ? { addresses } : {};
  return call("POST", "/api/v1/join-tokens", { body: { role, expires_in_s, uses, project, ...only } });
}

export function revokeJoinToken(id: string): Promise<void> {
  return call("DELETE", "/api/v1/join-tokens/{id}", { path: { id } });
}

/** Starts to remove a node permanently; the list of members shows the progress. */
export function removeMember(id: string) {
  return call("DELETE", "/api/v1/members/{node}", { path: { node: id } });
}

/** Whether an upgrade has a step left. */
export const level = () =>
  queryOptions({
    queryKey: ["level"],
    queryFn: ({ signal }) => get("/api/v1/level", { signal }),
    refetchInterval: 10_000,
  });

/** Raises the feature level. This cannot be undone. */
export function confirmLevel(to: number): Promise<Level> {
  return call("POST", "/api/v1/level", { body: { level: to } });
}

/** Accounts, their passwords and sessions, and API tokens. */

import { queryOptions } from "@tanstack/react-query";
import { call, get } from "./http";
import type { MadePassword, MadeToken, Of, Schemas, SignInChecked, Token, User } from "./types";

/** The API's largest page. */
const LIMIT = 1000;

/** The user's own sessions; administrators may name another account, or `*` for all. */
export const sessions = (user?: string) =>
  queryOptions({
    queryKey: ["sessions", user ?? ""],
    queryFn: ({ signal }) => get("/api/v1/sessions", { params: { user }, signal }),
  });

export function endSession(id: string): Promise<void> {
  return call("DELETE", "/api/v1/sessions/{id}", { path: { id } });
}

/** Ends all sessions but the current one, or all sessions of another account. */
export function endSessions(user?: string): Promise<{ n_ended: number }> {
  return call("DELETE", "/api/v1/sessions", { params: { user } });
}

export const users = () =>
  queryOptions({
    queryKey: ["users"],
    queryFn: ({ signal }): Promise<Of<"UserPage", { items: User[] }>> =>
      get("/api/v1/users", { params: { limit: LIMIT }, signal }),
  });

/** Changing one's own password needs the current one. Without a new password, a random one is set and returned. */
export function setPassword(
  user: string,
  body: { password?: string; current?: string },
): Promise<MadePassword | undefined> {
  return call("POST", "/api/v1/users/{name}/password", { path: { name: user }, body });
}

export const tokens = () =>
  queryOptions({
    queryKey: ["tokens"],
    queryFn: ({ signal }): Promise<Of<"TokenPage", { items: Token[] }>> =>
      get("/api/v1/tokens", { params: { limit: LIMIT }, signal }),
  });

export const tokenUses = () =>
  queryOptions({
    queryKey: ["token-uses"],
    queryFn: ({ signal }) => get("/api/v1/token-uses", { signal }),
  });

export type NewToken = Schemas["NewToken"];

/** The response is the only time that the token is shown. */
export function makeToken(body: NewToken): Promise<MadeToken> {
  return call("POST", "/api/v1/tokens", { body });
}

export function revokeToken(name: string): Promise<void> {
  return call("DELETE", "/api/v1/tokens/{name}", { path: { name } });
}

/** Tests the providers in these settings, saved or not. Nothing is written. */
export function checkSignIn(settings: object): Promise<SignInChecked> {
  return call("POST", "/api/v1/sign-in/check", { body: settings });
}

/**
 * The session. Three states: signed out (the sign-in page), signed in, and expired (the page stays under the sign-in
 * dialog, so that no input is lost).
 */
import { useQueryClient } from "@tanstack/react-query";
import { createContext, type ReactNode, useCallback, useContext, useEffect, useMemo, useState } from "react";
import { call, onSignedOut } from "../api/http";
import type { Role, Session } from "../api/types";
import { boot } from "./boot";
import { known, prefer } from "./i18n";

interface SessionState {
  session: Session | null;
  /** The session ended while the portal was open. */
  expired: boolean;
  signIn: (user: string, password: string, totp?: string) => Promise<void>;
  signOut: () => Promise<void>;
  /** Updates the local copy of the account after the server has stored the change. */
  change: (change: Partial<Session>) => void;
}

const Context = createContext<SessionState | null>(null);

export function SessionProvider({ children }: { children: ReactNode }) {
  const queries = useQueryClient();
  const [session, setSession] = useState(boot.session);
  const [expired, setExpired] = useState(false);

  useEffect(() => onSignedOut(() => setExpired(true)), []);

  // The account's language applies in every browser.
  const chosen = session?.language;
  useEffect(() => {
    if (chosen) void prefer(known(chosen));
  }, [chosen]);

  const signIn = useCallback(
    async (user: string, password: string, totp?: string) => {
      const body = { user, password, ...(totp ? { totp } : {}) };
      const made: Session = await call("POST", "/api/v1/session", { body, quiet: true });
      setSession((before) => {
        // Another account must not see what the first one had loaded.
        if (before && before.user !== made.user) queries.clear();
        return made;
      });
      setExpired(false);
      await queries.invalidateQueries();
    },
    [queries],
  );

  const signOut = useCallback(async () => {
    await call("DELETE", "/api/v1/session", { quiet: true });
    queries.clear();
    setSession(null);
    setExpired(false);
  }, [queries]);

  const change = useCallback(
    (change: Partial<Session>) => setSession((before) => before && { ...before, ...change }),
    [],
  );

  const state = useMemo(
    () => ({ session, expired: expired && session !== null, signIn, signOut, change }),
    [session, expired, signIn, signOut, change],
  );
  return <Context.Provider value={state}>{children}</Context.Provider>;
}

export function useSession(): SessionState {
  const state = useContext(Context);
  if (state === null) throw new Error("useSession outside SessionProvider");
  return state;
}

const ranks: Record<Role, number> = { none: -1, viewer: 0, developer: 1, operator: 2, admin: 3 };

/** Whether the user has `role` globally. This only decides what is offered; the server enforces it. */
export function useMayEverywhere(role: Role): boolean {
  const { session } = useSession();
  const held = session?.everywhere;
  return held != null && ranks[held] >= ranks[role];
}

/** Whether the user has at least this role in some project. */
export function useMaySomewhere(role: Role): boolean {
  const { session } = useSession();
  return session !== null && ranks[session.role] >= ranks[role];
}

/** Whether the user may change objects of a kind (`rule-group`) in at least one project. */
export function useMayChange(kind: string): boolean {
  return useSession().session?.changes.includes(kind) ?? false;
}

/** Whether the user may also change shared objects of the kind. */
export function useMayChangeShared(kind: string): boolean {
  return useSession().session?.changes_shared.includes(kind) ?? false;
}

/** The fields of a spec that name its owner. */
interface Owned {
  project?: string | null;
  projects?: string[];
  departments?: string[];
}

/**
 * Whether the user may change an object with this spec. For a scoped user, every visible object with a project is in
 * scope.
 */
export function useMayChangeThis(kind: string, spec: object | undefined): boolean {
  const [own, shared] = [useMayChange(kind), useMayChangeShared(kind)];
  const { project, projects = [], departments = [] } = (spec ?? {}) as Owned;
  const owned = Boolean(project) || (projects.length > 0 && departments.length === 0);
  return shared || (own && owned);
}

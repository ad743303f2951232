/** Unsaved drafts, stored on the server: one per user and kind of object. */
import { call, get } from "./http";
import type { Schemas } from "./types";

/** `undefined` when nothing is kept. */
export async function readDraft<Content>(kind: string): Promise<Content | undefined> {
  const kept = await get<Schemas["Draft"] | undefined>(path(kind));
  return kept?.content as Content | undefined;
}

/** Replaces the previous draft. With `last`, the request survives leaving the page. */
export function keepDraft(kind: string, name: string, content: unknown, last = false): Promise<void> {
  return call("PUT", path(kind), { body: { name, content }, last, quiet: true });
}

export function forgetDraft(kind: string): Promise<void> {
  return call("DELETE", path(kind), { quiet: true });
}

const path = (kind: string) => `/api/v1/drafts/${encodeURIComponent(kind)}`;

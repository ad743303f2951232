/** Unsaved drafts, stored on the server: one per user and kind of object. */
import { call, get } from "./http";

/** `undefined` when nothing is kept. */
export async function readDraft<Content>(kind: string): Promise<Content | undefined> {
  const kept = await get("/api/v1/drafts/{kind}", { path: { kind } });
  return kept?.content as Content | undefined;
}

/** Replaces the previous draft. With `last`, the request survives leaving the page. */
export function keepDraft(kind: string, name: string, content: unknown, last = false): Promise<void> {
  return call("PUT", "/api/v1/drafts/{kind}", { path: { kind }, body: { name, content }, last, quiet: true });
}

export function forgetDraft(kind: string): Promise<void> {
  return call("DELETE", "/api/v1/drafts/{kind}", { path: { kind }, quiet: true });
}

/** Mirrors what is typed to the server, so that it is there in another browser, too. */
import { useEffect, useRef } from "react";
import { forgetDraft, keepDraft, readDraft } from "../../api/drafts";

export interface Kept<Draft> {
  /** Identifies the draft's object; another object's draft is ignored. */
  key: string;
  draft: Draft;
  /** What was saved when somebody began to type. */
  base?: Draft;
  /** Milliseconds since the epoch. */
  at: number;
}

/** The minimum interval, since each write goes through the cluster. */
const EVERY_MS = 5_000;
/** The debounce while typing. */
const SETTLED_MS = 1_000;

interface KeptDraft<Draft> {
  kind: string;
  /** Name of the object; empty for a new one. */
  object: string;
  key: string;
  draft: Draft;
  base: Draft;
  dirty: boolean;
  /** Receives the server's draft, once. */
  found: (kept: Kept<Draft>) => void;
}

/** Returns a function that deletes the draft. Server errors are tolerated: the browser's copy is the primary one. */
export function useAutosavedDraft<Draft>({
  kind,
  object,
  key,
  draft,
  base,
  dirty,
  found,
}: KeptDraft<Draft>): () => void {
  const waiting = useRef<Kept<Draft> | undefined>(undefined);
  const sent = useRef({ at: 0, any: false });
  const onFound = useRef(found);
  onFound.current = found;
  const send = (last: boolean) => {
    const content = waiting.current;
    if (content === undefined) return;
    waiting.current = undefined;
    sent.current = { at: Date.now(), any: true };
    keepDraft(kind, object, content, last).catch(() => {});
  };
  const newest = useRef(send);
  newest.current = send;

  useEffect(() => {
    let left = false;
    readDraft<Kept<Draft>>(kind)
      .then((kept) => {
        if (left || kept?.key !== key) return;
        sent.current.any = true;
        onFound.current(kept);
      })
      .catch(() => {});
    return () => {
      left = true;
    };
  }, [kind, key]);

  useEffect(() => {
    if (!dirty) return;
    waiting.current = { key, draft, base, at: Date.now() };
    const wait = Math.max(SETTLED_MS, sent.current.at + EVERY_MS - Date.now());
    const timer = setTimeout(() => newest.current(false), wait);
    return () => clearTimeout(timer);
  }, [dirty, key, draft, base]);

  useEffect(() => {
    const go = () => newest.current(true);
    window.addEventListener("pagehide", go);
    return () => {
      window.removeEventListener("pagehide", go);
      go();
    };
  }, []);

  return () => {
    waiting.current = undefined;
    if (sent.current.any) forgetDraft(kind).catch(() => {});
    sent.current.any = false;
  };
}

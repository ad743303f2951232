/**
 * A form draft that survives a reload, a closed tab and an expired session: stored in the browser at once and on the
 * server a moment later. It records its base, so that somebody else's save is detected even after a reload.
 */
import { useCallback, useEffect, useRef, useState } from "react";
import { merged, same } from "../../parts/form/merge";
import { type Kept, useAutosavedDraft } from "./useAutosavedDraft";

export interface StoredDraft<Draft> {
  draft: Draft;
  /** When the restored draft was typed; `undefined` if none was restored. */
  restored: number | undefined;
  dirty: boolean;
  /** The saved version, if somebody else changed it since the draft began. */
  theirs: Draft | undefined;
  change: (part: Partial<Draft>) => void;
  /** Keeps this draft; untouched fields take the saved values. */
  keep: () => void;
  /** Back to what is saved. */
  discard: () => void;
  /** Drops the draft after it was saved. */
  forget: () => void;
}

/** The draft's kind and object; `object` is empty for a new one. */
export interface DraftOf {
  kind: string;
  object: string;
}

/** `start` is what is saved, or what a new one begins with; it may change at any time. */
export function useStoredDraft<Draft extends object>(
  key: string,
  start: Draft,
  { kind, object }: DraftOf,
): StoredDraft<Draft> {
  const name = `wk-draft:${key}`;
  const [own] = useState(() => read<Draft>(name));
  const [typed, setTyped] = useState(own && typedFrom(own, start));
  const [restored, setRestored] = useState(own?.at);
  const [dirty, setDirty] = useState(own !== undefined);
  const touched = useRef(false);
  const saved = useRef(start);
  saved.current = start;
  const { draft, base } = typed ?? { draft: start, base: start };

  useEffect(() => {
    if (!dirty) return;
    const store = () => {
      try {
        localStorage.setItem(
          name,
          JSON.stringify({ key, draft, base, at: Date.now() } satisfies Kept<Draft>),
        );
      } catch {
        // If storage is full or blocked, the draft still works but does not survive a reload.
      }
    };
    store();
    // Another tab saved or discarded the same form; this tab's draft must be kept.
    const hear = (event: StorageEvent) => {
      if (event.key === name && event.newValue === null) store();
    };
    window.addEventListener("storage", hear);
    return () => window.removeEventListener("storage", hear);
  }, [name, key, draft, base, dirty]);

  const found = (kept: Kept<Draft>) => {
    // A local draft wins if it is being edited or is newer.
    if (touched.current || (own?.at ?? 0) >= kept.at) return;
    setTyped(typedFrom(kept, start));
    setRestored(kept.at);
    setDirty(true);
  };
  const forgetKept = useRef(() => {});
  forgetKept.current = useAutosavedDraft({ kind, object, key, draft, base, dirty, found });

  const change = useCallback((part: Partial<Draft>) => {
    touched.current = true;
    setTyped((before) => {
      const from = before ?? { draft: saved.current, base: saved.current };
      return { ...from, draft: { ...from.draft, ...part } };
    });
    setDirty(true);
  }, []);
  const keep = useCallback(() => {
    const stored = saved.current;
    setTyped((before) => {
      const { draft: here, base: began } = before ?? { draft: stored, base: stored };
      return { draft: merged({ began, there: stored, start: began, here }), base: stored };
    });
  }, []);
  const forget = useCallback(() => {
    setDirty(false);
    setRestored(undefined);
    localStorage.removeItem(name);
    forgetKept.current();
  }, [name]);
  const discard = useCallback(() => {
    forget();
    setTyped(undefined);
  }, [forget]);
  const changed = dirty && object !== "" && !same(base, start) && !same(draft, start);
  return { draft, restored, dirty, theirs: changed ? start : undefined, change, keep, discard, forget };
}

function typedFrom<Draft extends object>({ draft, base }: Kept<Draft>, start: Draft) {
  return { draft: { ...start, ...draft }, base: { ...start, ...base } };
}

function read<Draft>(name: string): Kept<Draft> | undefined {
  try {
    const text = localStorage.getItem(name);
    return text === null ? undefined : (JSON.parse(text) as Kept<Draft>);
  } catch {
    return undefined;
  }
}

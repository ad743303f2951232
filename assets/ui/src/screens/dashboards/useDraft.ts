/** A dashboard draft with undo. Unsaved changes survive a reload in this browser. */
import { useCallback, useEffect, useState } from "react";
import type { Dashboard, Model } from "../../api/dashboards";
import { editable } from "../../parts/dashboard/edit";

interface Kept {
  /** The revision when editing began, for detecting conflicts. */
  revision: string;
  base: Model;
  model: Model;
}

export interface Draft extends Kept {
  isChanged: boolean;
  /** The draft was restored from before the page load. */
  isRestored: boolean;
  change: (step: (model: Model) => Model) => void;
  /** Undoes the last step; `undefined` if there is none. */
  undo: (() => void) | undefined;
  forget: () => void;
}

const MOST_STEPS = 100;
const keyOf = (name: string) => `wk-dashboard:${name}`;

export function useDraft(object: Dashboard): Draft {
  const [restored] = useState(() => read(object.name));
  const [began] = useState((): Kept => {
    if (restored) return restored;
    const model = editable(object.spec);
    return { revision: object.revision, base: model, model };
  });
  const [steps, setSteps] = useState<readonly Model[]>([began.model]);
  const model = steps.at(-1) ?? began.model;
  const isChanged = steps.length > 1 || restored === began;

  useEffect(() => {
    if (!isChanged) return;
    const kept: Kept = { revision: began.revision, base: began.base, model };
    try {
      localStorage.setItem(keyOf(object.name), JSON.stringify(kept));
    } catch {
      // If storage is full or blocked, the draft still works but does not survive a reload.
    }
  }, [object.name, began, model, isChanged]);

  const change = useCallback((step: (model: Model) => Model) => {
    setSteps((before) => {
      const last = before.at(-1) ?? {};
      const next = step(last);
      return next === last ? before : [...before.slice(-MOST_STEPS), next];
    });
  }, []);
  const forget = useCallback(() => localStorage.removeItem(keyOf(object.name)), [object.name]);
  return {
    ...began,
    model,
    isChanged,
    isRestored: restored === began,
    change,
    undo: steps.length > 1 ? () => setSteps(steps.slice(0, -1)) : undefined,
    forget,
  };
}

function read(name: string): Kept | undefined {
  try {
    const kept = JSON.parse(localStorage.getItem(keyOf(name)) ?? "null") as Kept | null;
    return kept?.model && kept.base && kept.revision ? kept : undefined;
  } catch {
    return undefined;
  }
}

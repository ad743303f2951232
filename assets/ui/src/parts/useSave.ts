/** A change that needs no review: written at once, and offered for undo. */
import { useState } from "react";
import type { Done } from "../api/changes";
import { useUndo } from "./useUndo";

export function useSave() {
  const undo = useUndo();
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const save = async (message: string, write: () => Promise<Done>, saved?: () => void) => {
    setBusy(true);
    setError(null);
    try {
      undo(message, await write());
      saved?.();
    } catch (refusal) {
      setError(refusal);
    }
    setBusy(false);
  };
  return { save, busy, error };
}

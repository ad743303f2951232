/** The notice shown when somebody else saved the object being edited, and the document that saving would write. */
import { type ReactNode, useRef } from "react";
import type { Declared } from "../../api/changes";
import type { Labels } from "../../api/types";
import { EditConflict } from "../EditConflict";
import { shown } from "./merge";
import { useStartAgain } from "./StartAgain";
import { useNewerVersion } from "./useNewerVersion";

interface Saved {
  labels?: Labels | undefined;
  spec: object;
  revision: string;
  by: string;
  updated: string;
}

interface Decision {
  document: Declared;
  /** Empty without a conflict. */
  notice: ReactNode;
  /** Whether it may be saved; otherwise the notice gets the focus. */
  decided: () => boolean;
}

export function useEditConflict(existing: Saved | undefined, written: Declared): Decision {
  const { document, different, keep } = useNewerVersion(existing, written);
  const box = useRef<HTMLDivElement>(null);
  const startAgain = useStartAgain();
  const isDecided = different.length === 0;
  return {
    document,
    notice:
      existing && !isDecided ? (
        <EditConflict
          saved={existing}
          rows={different.map(({ name, there, here }) => ({
            field: name,
            there: shown(there),
            here: shown(here),
          }))}
          box={box}
          keep={keep}
          take={startAgain}
        />
      ) : null,
    decided: () => {
      if (!isDecided) box.current?.focus();
      return isDecided;
    },
  };
}

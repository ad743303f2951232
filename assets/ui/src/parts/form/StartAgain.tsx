/** Resets a form to the saved state by remounting it. */
import { createContext, Fragment, type ReactNode, useContext, useState } from "react";

const Again = createContext<() => void>(() => {});

/** For components inside `StartAgain`. */
export const useStartAgain = () => useContext(Again);

export function StartAgain({ children }: { children: ReactNode }) {
  const [generation, setGeneration] = useState(0);
  // Deferred, because query subscribers are notified after the refetch resolves: the form would remount with stale
  // data.
  const startAgain = () => void setTimeout(() => setGeneration((now) => now + 1));
  return (
    <Again value={startAgain}>
      <Fragment key={generation}>{children}</Fragment>
    </Again>
  );
}

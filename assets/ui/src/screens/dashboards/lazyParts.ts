/** Parts of a dashboard that are loaded apart, and at once. */
import { useSyncExternalStore } from "react";

/** One did not arrive: no mistake of a panel, and only a reload of the page brings it. */
export class PartLoadError extends Error {}

interface Arriving<Module> {
  subscribe: (listener: () => void) => () => void;
  outcome: () => Module | PartLoadError | undefined;
}

/** Begins to load a module. */
export function lazyPart<Module>(load: () => Promise<Module>): Arriving<Module> {
  let outcome: Module | PartLoadError | undefined;
  const settled = load().then(
    (module) => {
      outcome = module;
    },
    (cause: unknown) => {
      outcome = new PartLoadError(cause instanceof Error ? cause.message : String(cause), { cause });
    },
  );
  const subscribe = (listener: () => void) => {
    void settled.then(listener);
    return () => undefined;
  };
  return { subscribe, outcome: () => outcome };
}

/** The module once it is there. `lazy` would suspend even then, and React keeps a fallback for 300 ms. */
export function useLazyPart<Module>({ subscribe, outcome }: Arriving<Module>): Module | undefined {
  const now = useSyncExternalStore(subscribe, outcome);
  if (now instanceof PartLoadError) throw now;
  return now;
}

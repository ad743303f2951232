/** Code-split modules of a dashboard. Their download starts with the page, not when a panel first needs them. */
import { useSyncExternalStore } from "react";

/** A module failed to download. The panel is not at fault, and only a reload of the page retries it. */
export class PartLoadError extends Error {}

interface LazyModule<Module> {
  subscribe: (listener: () => void) => () => void;
  outcome: () => Module | PartLoadError | undefined;
}

/** Begins to load a module. */
export function lazyPart<Module>(load: () => Promise<Module>): LazyModule<Module> {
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
export function useLazyPart<Module>({ subscribe, outcome }: LazyModule<Module>): Module | undefined {
  const now = useSyncExternalStore(subscribe, outcome);
  if (now instanceof PartLoadError) throw now;
  return now;
}

/** Preloads the alerts screen, which people open in a hurry. */
import { useIsFetching } from "@tanstack/react-query";
import { useRouter } from "@tanstack/react-router";
import { useEffect, useRef } from "react";

/** Preload after this long even if the browser never becomes idle. */
const PATIENCE_MS = 5_000;

/** Loads its code and texts, not its data, once the current page has loaded. */
export function usePreload() {
  const router = useRouter();
  const asking = useIsFetching() > 0;
  const done = useRef(false);
  useEffect(() => {
    if (asking || done.current) return;
    const fetchIt = () => {
      done.current = true;
      performance.mark("wk-ahead");
      // A failure is harmless: the chunk is requested again on navigation.
      router.loadRouteChunk(router.routesByPath["/alerts"])?.catch(() => undefined);
    };
    // Safari has no such callback.
    if (typeof window.requestIdleCallback !== "function") {
      const later = window.setTimeout(fetchIt, PATIENCE_MS);
      return () => window.clearTimeout(later);
    }
    const idle = window.requestIdleCallback(fetchIt, { timeout: PATIENCE_MS });
    return () => window.cancelIdleCallback(idle);
  }, [router, asking]);
}

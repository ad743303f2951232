/** Prints a whole dashboard: off-screen panels are drawn first, in light colours and at the paper's width. */
import { useIsFetching } from "@tanstack/react-query";
import { useEffect, useState } from "react";

const SCHEME = "data-mantine-color-scheme";
/** Print after this long even if the browser never becomes idle. */
const PATIENCE_MS = 3_000;

export function usePrint(): { isPrinting: boolean; print: () => void } {
  /** Restores the page afterwards. */
  const [paper, setPaper] = useState<{ remove: () => void }>();
  const isAsking = useIsFetching({ predicate: ({ state }) => state.data === undefined }) > 0;

  useEffect(() => {
    if (paper === undefined || isAsking) return;
    const go = () => {
      window.print();
      paper.remove();
      setPaper(undefined);
    };
    // Charts are drawn after their data has come. Safari has no such callback.
    if (typeof window.requestIdleCallback !== "function") {
      const later = window.setTimeout(go, PATIENCE_MS);
      return () => window.clearTimeout(later);
    }
    const idle = window.requestIdleCallback(go, { timeout: PATIENCE_MS });
    return () => window.cancelIdleCallback(idle);
  }, [paper, isAsking]);

  return { isPrinting: paper !== undefined, print: () => setPaper({ remove: putOnPaper() }) };
}

/**
 * Switches to light colours and landscape before drawing, since charts read their colours once. Returns the undo
 * function.
 */
function putOnPaper(): () => void {
  const root = document.documentElement;
  const scheme = root.getAttribute(SCHEME) ?? "light";
  const sheet = new CSSStyleSheet();
  sheet.replaceSync("@page { size: a4 landscape; margin: 10mm }");
  root.setAttribute(SCHEME, "light");
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
  return () => {
    root.setAttribute(SCHEME, scheme);
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((each) => each !== sheet);
  };
}

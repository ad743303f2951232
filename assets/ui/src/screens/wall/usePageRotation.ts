/** Pages through content that does not fit the screen, since nobody is there to scroll. */
import { useEffect } from "react";

const TURN_MS = 20_000;
/** The share of a screen to scroll, so that a cut-off line is whole on the next page. */
const PART = 0.9;

export function usePageRotation(): void {
  useEffect(() => {
    const advance = () => {
      const { scrollHeight, clientHeight, scrollTop } = document.documentElement;
      const isLast = scrollTop + clientHeight >= scrollHeight - 2;
      window.scrollTo({ top: isLast ? 0 : scrollTop + clientHeight * PART });
    };
    const timer = setInterval(advance, TURN_MS);
    return () => clearInterval(timer);
  }, []);
}

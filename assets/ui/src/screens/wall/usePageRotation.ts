/** Shows what does not fit one screenful after the other: nobody is there to scroll. */
import { useEffect } from "react";

const TURN_MS = 20_000;
/** Of a screenful: a line that was cut off is seen whole the next time. */
const PART = 0.9;

export function usePageRotation(): void {
  useEffect(() => {
    const turn = () => {
      const { scrollHeight, clientHeight, scrollTop } = document.documentElement;
      const isLast = scrollTop + clientHeight >= scrollHeight - 2;
      window.scrollTo({ top: isLast ? 0 : scrollTop + clientHeight * PART });
    };
    const timer = setInterval(turn, TURN_MS);
    return () => clearInterval(timer);
  }, []);
}

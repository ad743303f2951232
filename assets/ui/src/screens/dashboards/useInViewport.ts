/** Hooks for an element's visibility and size. */
import { type RefObject, useEffect, useLayoutEffect, useState } from "react";

/** Loaded a little before it is seen. */
const AHEAD = "240px";

/** Whether an element is in view; true if the browser cannot tell. */
export function useInViewport(place: RefObject<Element | null>): boolean {
  const [seen, setSeen] = useState(typeof IntersectionObserver === "undefined");
  useEffect(() => {
    if (place.current === null || typeof IntersectionObserver === "undefined") return;
    const observer = new IntersectionObserver((entries) => setSeen(entries.at(-1)?.isIntersecting ?? false), {
      rootMargin: AHEAD,
    });
    observer.observe(place.current);
    return () => observer.disconnect();
  }, [place]);
  return seen;
}

/** An element's height in pixels; `undefined` before it is mounted. */
export const useHeight = (place: RefObject<HTMLElement | null>) => useLength(place, "clientHeight");

/** Its width in pixels. */
export const useWidth = (place: RefObject<HTMLElement | null>) => useLength(place, "clientWidth");

function useLength(
  place: RefObject<HTMLElement | null>,
  side: "clientHeight" | "clientWidth",
): number | undefined {
  const [length, setLength] = useState<number>();
  useLayoutEffect(() => {
    const element = place.current;
    if (element === null) return;
    const measure = () => setLength(element[side]);
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    return () => observer.disconnect();
  }, [place, side]);
  return length;
}

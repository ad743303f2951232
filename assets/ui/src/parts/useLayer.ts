/**
 * The stack of open overlays. Escape closes only the top one, so that dismissing a confirmation does not close the form
 * below it. Focus returns to where it was.
 */
import { useEffect, useRef } from "react";

const layers: symbol[] = [];
/** Closing may unmount the top layer before the lower layers' listeners receive the same key. */
const taken = new WeakSet<KeyboardEvent>();

/** While `opened`, Escape closes this layer if it is on top. Does nothing without `close`. */
export function useLayer(opened: boolean, close: (() => void) | undefined): void {
  const latest = useRef(close);
  latest.current = close;
  const before = useRef<Element | null>(null);
  // Done during render, because the content takes the focus before any effect runs.
  if (opened && before.current === null) before.current = document.activeElement;

  useEffect(() => {
    if (!opened) return;
    const layer = Symbol("layer");
    layers.push(layer);
    const hear = (event: KeyboardEvent) => {
      if (event.key !== "Escape" || event.isComposing || taken.has(event)) return;
      if (layers.at(-1) !== layer || hasOwnEscape(event.target)) return;
      taken.add(event);
      latest.current?.();
    };
    window.addEventListener("keydown", hear, { capture: true });
    return () => {
      layers.splice(layers.indexOf(layer), 1);
      window.removeEventListener("keydown", hear, { capture: true });
      const from = before.current;
      before.current = null;
      setTimeout(() => giveBack(from));
    };
  }, [opened]);
}

/** An open dropdown handles Escape itself; an editor uses it to end a completion or selection. */
function hasOwnEscape(target: EventTarget | null): boolean {
  const element = target as Element | null;
  if (element?.closest?.(".cm-editor")) return true;
  return element?.getAttribute?.("data-mantine-stop-propagation") === "true";
}

/** Restores the focus, or moves it to the open layer if that element is gone. Never steals the focus. */
function giveBack(from: Element | null): void {
  if (document.activeElement !== null && document.activeElement !== document.body) return;
  const open = [...document.querySelectorAll("[role=dialog]")].at(-1);
  const to = from?.isConnected && from !== document.body ? from : open;
  (to as HTMLElement | undefined)?.focus({ preventScroll: true });
}

/**
 * Single-letter shortcuts. Each screen registers its own and `?` lists them. They never fire while typing or in a
 * dialog, and can be switched off.
 */
import { useEffect, useRef, useSyncExternalStore } from "react";

export interface Key {
  /** As `KeyboardEvent.key` gives it. */
  key: string;
  /** What it does, in the reader's language. */
  text: string;
  /** Without it the key is only listed, and left to the browser. */
  act?: () => void;
}

const OFF = "wk-keys-off";
const sets = new Set<{ keys: readonly Key[] }>();
const watchers = new Set<() => void>();
let listed: readonly Key[] = [];

function list(): void {
  listed = [...sets].flatMap(({ keys }) => keys);
  for (const watcher of watchers) watcher();
}

/** These keys work while the caller is on the page. */
export function useKeys(keys: readonly Key[]): void {
  const set = useRef({ keys });
  set.current.keys = keys;
  useEffect(() => {
    const own = set.current;
    sets.add(own);
    list();
    return () => {
      sets.delete(own);
      list();
    };
  }, []);
}

/** All keys that work right now, with what they do. */
export function useListedKeys(): readonly Key[] {
  return useSyncExternalStore(
    (watcher) => {
      watchers.add(watcher);
      return () => watchers.delete(watcher);
    },
    () => listed,
  );
}

export const areKeysOff = () => localStorage.getItem(OFF) !== null;

export function switchKeys(on: boolean): void {
  if (on) localStorage.removeItem(OFF);
  else localStorage.setItem(OFF, "1");
}

/** Inputs and open overlays keep their keys to themselves. */
function isBusy(target: EventTarget | null): boolean {
  const element = target as HTMLElement | null;
  if (element?.closest?.("input, textarea, select, [contenteditable=true], [role=menu], [role=listbox]"))
    return true;
  return document.querySelector("[role=dialog]") !== null;
}

/** Listens on the whole page; returns the function that stops it. */
export function listen(): () => void {
  let prefix = "";
  let timer: ReturnType<typeof setTimeout> | undefined;
  const take = (event: KeyboardEvent) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
    if (areKeysOff() || isBusy(event.target)) return;
    const wanted = prefix + event.key;
    const all = [...sets].flatMap(({ keys }) => keys).reverse();
    prefix = "";
    clearTimeout(timer);
    const found = all.find(({ key }) => key === wanted);
    if (found?.act) {
      event.preventDefault();
      found.act();
    } else if (all.some(({ key }) => key.startsWith(`${event.key} `))) {
      prefix = `${event.key} `;
      timer = setTimeout(() => {
        prefix = "";
      }, 1500);
    }
  };
  document.addEventListener("keydown", take);
  return () => document.removeEventListener("keydown", take);
}

/** Long-term storage in one word. */
import type { StorageState } from "../../api/types";

/** The worst state among its programs; without any, nothing is stored. */
export function worst(state: StorageState): "good" | "bad" | "halted" | "idle" {
  const { uploads, stores, compact, nodes } = state;
  if (compact?.halted) return "halted";
  const programs = [...uploads, ...stores, ...(compact ? [compact] : [])];
  if (programs.length === 0) return "idle";
  const isBad = programs.some(({ error }) => error !== "") || nodes.some(({ state }) => state !== "ready");
  return isBad ? "bad" : "good";
}

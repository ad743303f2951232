/** Who has a use for a selection of monitors. */
const SOURCES = ["host", "target", "exporter", "job"];
const ACTIONS = ["pause", "silence", "maintenance", "threshold", "dependency", "policy", "status-page"];

/** `kinds` are those that the account may change. */
export function hasSelectionActions(kinds: string[]) {
  return kinds.some((kind) => SOURCES.includes(kind) || ACTIONS.includes(kind));
}

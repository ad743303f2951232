/** Compares versions of a dashboard and merges two edits of the same version. */
import { idOf } from "./edit";
import { type Fields, items } from "./json";
import { arranged, placeOf, put } from "./layout";
import { allPanels, partsOf, withParts } from "./parts";

export interface Difference {
  what: "added" | "removed" | "changed" | "moved" | "settings";
  /** The panel's title. */
  title: string;
}

/** Makes the comparison independent of key order. */
const sorted = (_: string, value: unknown) =>
  value !== null && typeof value === "object" && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;
const same = (a: unknown, b: unknown) => JSON.stringify(a, sorted) === JSON.stringify(b, sorted);
const byId = (model: Fields) => new Map(allPanels(model).map((panel) => [idOf(panel), panel]));
/** The panel without its position and, for a row, its children. */
const inside = ({ gridPos: _, panels: __, ...rest }: Fields) => rest;
const settings = ({ panels: _, ...rest }: Fields) => rest;

export function differences(before: Fields, after: Fields): Difference[] {
  const [old, now] = [byId(before), byId(after)];
  const found: Difference[] = same(settings(before), settings(after))
    ? []
    : [{ what: "settings", title: "" }];
  const add = (what: Difference["what"], panel: Fields) =>
    found.push({ what, title: String(panel.title ?? "") });
  for (const [id, panel] of now) {
    const known = old.get(id);
    if (known === undefined) add("added", panel);
    else if (!same(inside(known), inside(panel))) add("changed", panel);
    else if (panel.type !== "row" && !same(known.gridPos, panel.gridPos)) add("moved", panel);
  }
  for (const [id, panel] of old) if (!now.has(id)) add("removed", panel);
  return found;
}

/** Merges two edits of `base`; `undefined` if they conflict. */
export function merged(base: Fields, mine: Fields, theirs: Fields): Fields | undefined {
  const fields = new Set([...Object.keys(settings(mine)), ...Object.keys(settings(base))]);
  const all: Record<string, unknown> = { ...theirs };
  for (const field of fields) {
    if (same(mine[field], base[field])) continue;
    if (!same(theirs[field], base[field]) && !same(theirs[field], mine[field])) return undefined;
    all[field] = mine[field];
  }
  const panels = mergedPanels(items(base.panels), items(mine.panels), items(theirs.panels));
  return panels && tidied({ ...all, panels });
}

function mergedPanels(base: Fields[], mine: Fields[], theirs: Fields[]): Fields[] | undefined {
  const find = (panels: readonly Fields[], id: number | undefined) =>
    panels.find((panel) => idOf(panel) === id);
  const ids = [...new Set([...theirs, ...mine].map(idOf))];
  const result: Fields[] = [];
  for (const id of ids) {
    const [old, own, other] = [find(base, id), find(mine, id), find(theirs, id)];
    const [isMine, isTheirs] = [!same(old, own), !same(old, other)];
    const isMoved = own && other && old && same(inside(own), inside(old)) && same(own.panels, old.panels);
    // An edit of a panel wins over a mere move.
    if (isMine && isTheirs && !same(own, other) && !isMoved) return undefined;
    const kept = isMine && !(isTheirs && isMoved) ? own : other;
    if (kept) result.push(kept);
  }
  return result;
}

/** Panels added by two people may overlap. */
function tidied(model: Fields): Fields {
  const parts = partsOf(model).map((part) => {
    const places = arranged(part.panels.map(placeOf));
    return { ...part, panels: part.panels.map((panel, at) => put(panel, places[at] ?? placeOf(panel))) };
  });
  return withParts(model, parts);
}

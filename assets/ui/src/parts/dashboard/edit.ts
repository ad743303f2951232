/** Dashboard edits: each function returns the model after one step. */
import { type Fields, number, text } from "./json";
import { allowed, arranged, COLUMNS, endOf, type Place, placeOf, put } from "./layout";
import { allPanels, isFolded, isRow, type Part, partsOf, withParts } from "./parts";

export const idOf = (panel: Fields) => number(panel.id);

const freeId = (model: Fields) => Math.max(0, ...allPanels(model).map((panel) => idOf(panel) ?? 0)) + 1;

/** Prepares a model for editing: unique panel ids and no overlaps. */
export function editable(model: Fields): Fields {
  let free = freeId(model);
  const known = new Set<number>();
  const numbered = (panel: Fields): Fields => {
    const id = idOf(panel);
    if (id !== undefined && !known.has(id)) {
      known.add(id);
      return panel;
    }
    free += 1;
    return { ...panel, id: free - 1 };
  };
  const parts = partsOf(model).map(({ row, panels }) => ({
    row: row && numbered(row),
    panels: tidied(panels.map(numbered)),
  }));
  return withParts(model, parts);
}

function tidied(panels: readonly Fields[], moved?: { id: number; to: Place }): Fields[] {
  const at = moved === undefined ? -1 : panels.findIndex((panel) => idOf(panel) === moved.id);
  const before = panels[at] && placeOf(panels[at]);
  const places = panels.map((panel, place) => (place === at && moved ? allowed(moved.to) : placeOf(panel)));
  const settled = arranged(places, before && { at, before });
  return panels.map((panel, place) => put(panel, settled[place] ?? placeOf(panel)));
}

function inParts(model: Fields, change: (part: Part, at: number) => Part): Fields {
  return withParts(model, partsOf(model).map(change));
}

/** `change` receives the panel with that id; rows are panels, too. */
export function withPanel(model: Fields, id: number, change: (panel: Fields) => Fields): Fields {
  const apply = (panel: Fields) => (idOf(panel) === id ? change(panel) : panel);
  return inParts(model, ({ row, panels }) => ({ row: row && apply(row), panels: panels.map(apply) }));
}

/** A removed row's panels move to the section above. */
export function withoutPanel(model: Fields, id: number): Fields {
  const parts = partsOf(model);
  const row = parts.findIndex((part) => part.row && idOf(part.row) === id);
  if (row < 0) {
    return inParts(model, (part) => ({
      ...part,
      panels: tidied(part.panels.filter((panel) => idOf(panel) !== id)),
    }));
  }
  const left = parts[row]?.panels ?? [];
  const above = parts[row - 1] ?? { row: undefined, panels: [] };
  const joined = { ...above, panels: [...above.panels, ...below(left, above.panels)] };
  return withParts(model, [...parts.slice(0, Math.max(row - 1, 0)), joined, ...parts.slice(row + 1)]);
}

const below = (panels: readonly Fields[], others: readonly Fields[]) => {
  const end = endOf(others.map(placeOf));
  return panels.map((panel) => {
    const place = placeOf(panel);
    return put(panel, { ...place, y: place.y + end });
  });
};

export interface Added {
  model: Fields;
  id: number;
}

/** Adds below everything that is expanded; a copy goes after its original. */
export function withNewPanel(model: Fields, panel: Fields, after?: number): Added {
  const id = freeId(model);
  const made = { ...panel, id };
  const parts = partsOf(model);
  const beside = parts.findIndex(({ panels }) => panels.some((each) => idOf(each) === after));
  const last = parts.findLastIndex((part) => !isFolded(part));
  const at = after !== undefined && beside >= 0 ? beside : last;
  if (at < 0) parts.push({ row: undefined, panels: [put(made, { ...placeOf(made), x: 0, y: 0 })] });
  const into = parts[at];
  if (into) {
    const place = free(into.panels.map(placeOf), placeOf(made));
    parts[at] = { ...into, panels: tidied([...into.panels, put(made, place)]) };
  }
  return { model: withParts(model, parts), id };
}

/** Beside the last panel where there is room, else below all. */
function free(places: readonly Place[], wanted: Place): Place {
  const end = endOf(places);
  const last = places.filter(({ y, h }) => y + h === end).sort((a, b) => b.x - a.x)[0];
  const isRoom = last !== undefined && last.x + last.w + wanted.w <= COLUMNS;
  return isRoom ? { ...wanted, x: last.x + last.w, y: last.y } : { ...wanted, x: 0, y: end };
}

/** Moves a panel within its section. */
export function movedPanel(model: Fields, id: number, to: Place): Fields {
  return inParts(model, (part) =>
    part.panels.some((panel) => idOf(panel) === id)
      ? { ...part, panels: tidied(part.panels, { id, to }) }
      : part,
  );
}

/** Moves a panel to the section at index `at`. */
export function movedToPart(model: Fields, id: number, at: number, to: Place): Fields {
  const panel = allPanels(model).find((each) => idOf(each) === id);
  if (panel === undefined || isRow(panel) || partsOf(model)[at] === undefined) return model;
  return inParts(model, (part, place) => {
    const others = part.panels.filter((each) => idOf(each) !== id);
    if (place !== at) return { ...part, panels: tidied(others) };
    return { ...part, panels: tidied([...others, put(panel, to)], { id, to }) };
  });
}

export function withNewRow(model: Fields, title: string): Added {
  const id = freeId(model);
  const row = { id, type: "row", title, collapsed: false, panels: [] };
  return { model: withParts(model, [...partsOf(model), { row, panels: [] }]), id };
}

/** Swaps a row and its panels with the section above or below. */
export function movedRow(model: Fields, id: number, by: -1 | 1): Fields {
  const parts = partsOf(model);
  const at = parts.findIndex(({ row }) => row && idOf(row) === id);
  const [own, other] = [parts[at], parts[at + by]];
  // The panels above the first row have no row to move.
  if (own === undefined || other?.row === undefined) return model;
  parts[at] = other;
  parts[at + by] = own;
  return withParts(model, parts);
}

/** A panel that shows an expression. */
export function panelFor(expr: string, title: string): Fields {
  return {
    type: "timeseries",
    title,
    gridPos: { x: 0, y: 0, w: 12, h: 8 },
    fieldConfig: { defaults: {}, overrides: [] },
    targets: [{ refId: "A", expr }],
  };
}

export const titleOf = (panel: Fields) => text(panel.title) ?? "";

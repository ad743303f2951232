/**
 * A dashboard as a list of sections, each under a row or at the top. In the model an expanded row is followed by its
 * panels and a collapsed one contains them.
 */
import { type Fields, fields, items, text } from "./json";
import { COLUMNS, endOf, placeOf, put } from "./layout";

export interface Part {
  /** None for panels above the first row. */
  row: Fields | undefined;
  /** Their lines are counted from the top of the part. */
  panels: readonly Fields[];
}

export const isRow = (panel: Fields) => panel.type === "row";

export function partsOf(model: Fields): Part[] {
  const all = items(model.panels).map((panel) => ({ panel, place: placeOf(panel) }));
  all.sort((a, b) => a.place.y - b.place.y || a.place.x - b.place.x);
  const parts: { row: Fields | undefined; panels: Fields[] }[] = [{ row: undefined, panels: [] }];
  for (const { panel } of all) {
    if (isRow(panel)) parts.push({ row: panel, panels: items(panel.panels) });
    else parts.at(-1)?.panels.push(panel);
  }
  const shown = parts.filter(({ row, panels }) => row !== undefined || panels.length > 0);
  return shown.map(({ row, panels }) => ({ row, panels: fromTop(panels) }));
}

function fromTop(panels: readonly Fields[]): Fields[] {
  const top = Math.min(...panels.map((panel) => placeOf(panel).y));
  return panels.map((panel) => {
    const place = placeOf(panel);
    return put(panel, { ...place, y: place.y - top });
  });
}

export const isFolded = ({ row }: Part) => row?.collapsed === true;

/** The model with these parts in this order. */
export function withParts(model: Fields, parts: readonly Part[]): Fields {
  let top = 0;
  const panels: Fields[] = [];
  for (const part of parts) {
    const below = top + Number(part.row !== undefined);
    const placed = part.panels.map((panel) => {
      const place = placeOf(panel);
      return put(panel, { ...place, y: place.y + below });
    });
    if (part.row) {
      const held = isFolded(part) ? placed : [];
      panels.push(put({ ...part.row, panels: held }, { x: 0, y: top, w: COLUMNS, h: 1 }));
    }
    if (!isFolded(part)) panels.push(...placed);
    top = below + (isFolded(part) ? 0 : endOf(placed.map(placeOf)) - below);
  }
  return { ...model, panels };
}

/** Every panel, including rows and their children. */
export function allPanels(model: Fields): Fields[] {
  return items(model.panels).flatMap((panel) => [panel, ...items(panel.panels)]);
}

/** A dashboard's display title. */
export const titleOfModel = (model: unknown, name = "") => text(fields(model).title) ?? name;

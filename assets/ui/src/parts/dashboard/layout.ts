/**
 * Panel positions within a section: 24 columns and lines of equal height. Moving or resizing a panel pushes overlapping
 * ones down; the rest move up as far as they can.
 */
import { type Fields, fields, number } from "./json";

export interface Place {
  x: number;
  y: number;
  w: number;
  h: number;
}

export const COLUMNS = 24;
const LEAST = { w: 2, h: 2 };
const HIGHEST = 60;

const clamp = (value: number, least: number, most: number) =>
  Math.min(Math.max(Math.round(value), least), most);

export function placeOf(panel: Fields): Place {
  const { x, y, w, h } = fields(panel.gridPos);
  const width = clamp(number(w) ?? 12, 1, COLUMNS);
  return {
    x: clamp(number(x) ?? 0, 0, COLUMNS - width),
    y: clamp(number(y) ?? 0, 0, 1e6),
    w: width,
    h: clamp(number(h) ?? 8, 1, 1e3),
  };
}

export const put = (panel: Fields, { x, y, w, h }: Place): Fields => ({ ...panel, gridPos: { x, y, w, h } });

/** Clamps to the grid and to a readable minimum size. */
export function allowed({ x, y, w, h }: Place): Place {
  const width = clamp(w, LEAST.w, COLUMNS);
  return { x: clamp(x, 0, COLUMNS - width), y: clamp(y, 0, 1e6), w: width, h: clamp(h, LEAST.h, HIGHEST) };
}

const meet = (a: Place, b: Place) => a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h;

/** The first line below all panels. */
export const endOf = (places: readonly Place[]) => places.reduce((end, { y, h }) => Math.max(end, y + h), 0);

/** Moves each panel up, in order, until no gap is left, as Grafana does. */
export function risen(places: readonly Place[]): Place[] {
  const ends = new Array<number>(COLUMNS).fill(0);
  return places.map((place) => {
    const end = place.x + place.w;
    const y = Math.max(...ends.slice(place.x, end));
    ends.fill(y + place.h, place.x, end);
    return { ...place, y };
  });
}

/** The moved panel and its previous position. */
export interface Moved {
  at: number;
  before: Place;
}

/**
 * Resolves overlaps and closes gaps; returns the positions in input order. Panels in the way of a moved one go down, or
 * up if it came from above.
 */
export function arranged(places: readonly Place[], moved?: Moved): Place[] {
  const held = moved && places[moved.at];
  const isSinking = moved !== undefined && held !== undefined && held.y > moved.before.y;
  const order = places.map((place, at) => {
    const isInWay = held !== undefined && at !== moved?.at && meet(place, held);
    if (!isInWay) return { place, at, rank: place.y };
    return isSinking ? { place, at, rank: held.y - 1 } : { place, at, rank: held.y + held.h };
  });
  order.sort((a, b) => a.rank - b.rank || a.place.y - b.place.y || a.place.x - b.place.x);
  const done: Place[] = [];
  const result = [...places];
  for (const { place, at, rank } of order) {
    const settled = { ...place, y: Math.max(place.y, rank, 0) };
    while (done.some((other) => meet(settled, other))) settled.y += 1;
    while (settled.y > 0 && !done.some((other) => meet({ ...settled, y: settled.y - 1 }, other)))
      settled.y -= 1;
    done.push(settled);
    result[at] = settled;
  }
  return result;
}

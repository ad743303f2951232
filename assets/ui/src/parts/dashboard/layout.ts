/**
 * Where panels stand in a part of a dashboard: 24 columns, lines of one height. Whoever moves or
 * resizes one pushes those in the way down, and the rest moves up as far as there is room.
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

/** Within the columns, and no smaller than can be read. */
export function allowed({ x, y, w, h }: Place): Place {
  const width = clamp(w, LEAST.w, COLUMNS);
  return { x: clamp(x, 0, COLUMNS - width), y: clamp(y, 0, 1e6), w: width, h: clamp(h, LEAST.h, HIGHEST) };
}

const meet = (a: Place, b: Place) => a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h;

/** The line below all of them. */
export const endOf = (places: readonly Place[]) => places.reduce((end, { y, h }) => Math.max(end, y + h), 0);

/** Each right below what stands above it, in this order: as Grafana draws them, without gaps between. */
export function risen(places: readonly Place[]): Place[] {
  const ends = new Array<number>(COLUMNS).fill(0);
  return places.map((place) => {
    const end = place.x + place.w;
    const y = Math.max(...ends.slice(place.x, end));
    ends.fill(y + place.h, place.x, end);
    return { ...place, y };
  });
}

/** The one that was put somewhere, and where it stood before. */
export interface Moved {
  at: number;
  before: Place;
}

/**
 * Places once every panel has room and none could stand higher, in the order in which they were given.
 * What is in the way of a moved one gives way: downwards, or upwards where that one came from above.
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

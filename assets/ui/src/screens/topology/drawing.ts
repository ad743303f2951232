/**
 * Lays out a cluster's programs and the lines between them, independent of React and the server. The drawing takes the
 * page's width and is never scaled, so that text stays readable.
 */
import type { Component, ShardLine, Status, TopologyFlow } from "../../api/types";

/** In left-to-right order. */
const places = [
  "targets",
  "prometheus",
  "alertmanager",
  "people",
  "storage",
  "thanos_store",
  "thanos_query",
  "prometheus_query",
  "portal",
  "grafana",
] as const;
type Place = (typeof places)[number];

export interface Machine {
  node: string;
  ready: boolean;
}
export interface Box {
  id: string;
  place: Place;
  /** A Prometheus' shard, if there are several. */
  shard?: number;
  machines: Machine[];
  /** Samples per second. */
  load?: number;
  /** It only serves past data and no longer scrapes. */
  past?: boolean;
  /** Counted from the top. */
  row: number;
  x: number;
  y: number;
  width: number;
  height: number;
}
export type Point = readonly [x: number, y: number];
export interface Line {
  what: TopologyFlow["what"];
  from: Box;
  to: Box;
  /** Its ends and corners. */
  points: Point[];
}
export interface Drawing {
  width: number;
  height: number;
  boxes: Box[];
  lines: Line[];
}

/** All line ends lie on this grid. Dashes repeat on it too, so overlapping lines still look like one. */
const GRID = 12;
const BOX = 14 * GRID;
const GAP = 2 * GRID;
const BETWEEN = 5 * GRID;
/** On both sides, for lines that pass a row. */
const MARGIN = 5 * GRID;
const LINE = 17;
const HEAD = 30;

/** An offset per kind of line, so that different kinds run side by side. */
const tracks = { alerts: -1, scrape: 0, queries: 1, blocks: 2 } as const;

/** `prometheus_2` is the Prometheus of shard 2. */
const placeOf = (name: string) => name.replace(/_\d+$/, "");

function machines(status: Status, is: (component: Component) => boolean): Machine[] {
  const names = new Map(status.nodes.map(({ id, name }) => [id, name]));
  return status.components
    .filter(is)
    .map(({ node, state }) => ({ node: names.get(node) ?? node, ready: state === "ready" }))
    .sort((a, b) => a.node.localeCompare(b.node));
}

function boxesOf(place: Place, status: Status, shards: readonly ShardLine[]): Omit<Box, "row" | "x" | "y">[] {
  const box = (id: string, own: Machine[], more: Partial<Box> = {}) => {
    const lines = own.length + (more.load === undefined ? 0 : 1);
    const height = Math.ceil((HEAD + lines * LINE + 4) / GRID) * GRID;
    return { id, place, machines: own, width: BOX, height, ...more };
  };
  const on = (name: string) => machines(status, (component) => component.name === name);
  if (place !== "prometheus") return [box(place, on(place))];
  const names = [...new Set(status.components.map(({ name }) => name))]
    .filter((name) => placeOf(name) === place)
    .sort();
  return names.map((name) => {
    const shard = Number(/\d+$/.exec(name)?.[0] ?? 0);
    const line = shards.find((line) => line.shard === shard);
    const load = line?.samples ?? undefined;
    const more = { ...(names.length > 1 ? { shard } : {}), ...(load === undefined ? {} : { load }) };
    return box(name, on(name), { ...more, past: line?.scrapes === false });
  });
}

/** A consumer is placed below all its producers. */
function levelsOf(flows: readonly TopologyFlow[]): Map<string, number> {
  const levels = new Map<string, number>();
  for (const { from, to } of flows) levels.set(from, 0).set(to, 0);
  // No path is longer than the number of nodes.
  for (let step = 1; step < levels.size; step += 1) {
    for (const { from, to } of flows) {
      levels.set(to, Math.max(levels.get(to) ?? 0, (levels.get(from) ?? 0) + 1));
    }
  }
  return levels;
}

export function draw(
  flows: readonly TopologyFlow[],
  status: Status,
  shards: readonly ShardLine[],
  space: number,
): Drawing {
  const width = Math.floor(space / GRID) * GRID;
  const levels = levelsOf(flows);
  const boxes: Box[] = [];
  /** Where each row ends. */
  const ends: number[] = [];
  const most = Math.max(1, Math.floor((width - 2 * MARGIN + GAP) / (BOX + GAP)));
  let y = GRID;
  for (const level of [...new Set(levels.values())].sort((a, b) => a - b)) {
    const all = places
      .filter((place) => levels.get(place) === level)
      .flatMap((place) => boxesOf(place, status, shards));
    for (let first = 0; first < all.length; first += most) {
      const part = all.slice(first, first + most);
      const left = Math.floor((width - part.length * (BOX + GAP) + GAP) / 2 / GRID) * GRID;
      for (const [at, box] of part.entries()) {
        boxes.push({ ...box, row: ends.length, x: left + at * (BOX + GAP), y });
      }
      const end = y + Math.max(...part.map(({ height }) => height));
      ends.push(end);
      y = end + BETWEEN;
    }
  }
  const lines = flows.flatMap(({ what, from, to }) =>
    boxes
      .filter(({ place }) => place === from)
      .flatMap((one) =>
        boxes
          .filter(({ place, past }) => place === to && !(what === "scrape" && past))
          .map((other) => ({ what, from: one, to: other, points: route(what, one, other, ends, width) })),
      ),
  );
  return { width, height: (ends.at(-1) ?? 0) + GRID, boxes, lines };
}

/** Routes a line down and around the rows in between, since a line behind a box seems to end there. */
function route(what: Line["what"], from: Box, to: Box, ends: readonly number[], width: number): Point[] {
  const track = tracks[what] * GRID;
  const [x1, x2] = [from, to].map(({ x }) => x + BOX / 2 + track) as [number, number];
  const below = (row: number) => (ends[row] ?? 0) + 2 * GRID + track;
  const [begin, end] = [below(from.row), below(to.row - 1)];
  const aside = width - 3 * GRID + track;
  const past: Point[] =
    to.row - from.row > 1
      ? [
          [aside, begin],
          [aside, end],
        ]
      : [];
  return [[x1, from.y + from.height], [x1, begin], ...past, [x2, end], [x2, to.y]];
}

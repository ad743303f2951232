/** Drags a panel, converting pixels to grid columns and lines. */
import { type PointerEvent, useRef } from "react";
import { COLUMNS, type Place } from "../../parts/dashboard/layout";

/** A grid line's height, including the gap. */
const LINE = 38;

export interface Pull {
  place: Place;
  /** The part that the pointer is over. */
  part: number;
}

interface PullProps {
  place: Place;
  part: number;
  pull: (from: Place, by: { x: number; y: number }) => Place;
  hold: (to: Place) => void;
  drop: (pull: Pull) => void;
}

const steps: Record<string, { x: number; y: number }> = {
  ArrowLeft: { x: -1, y: 0 },
  ArrowRight: { x: 1, y: 0 },
  ArrowUp: { x: 0, y: -1 },
  ArrowDown: { x: 0, y: 1 },
};

/** What an arrow key means; `undefined` for any other. */
export const stepOf = (key: string) => (Object.hasOwn(steps, key) ? steps[key] : undefined);

export function usePull({ place, part, pull, hold, drop }: PullProps) {
  /** The drag's start in page pixels, and the column width. */
  const start = useRef<{ x: number; y: number; from: Place; column: number; last: Place }>(undefined);

  const onPointerDown = (event: PointerEvent<HTMLElement>) => {
    const grid = event.currentTarget.closest("[data-grid]");
    if (grid === null || event.button !== 0) return;
    event.currentTarget.setPointerCapture(event.pointerId);
    const column = grid.clientWidth / COLUMNS;
    start.current = { x: event.pageX, y: event.pageY, from: place, column, last: place };
  };
  const onPointerMove = (event: PointerEvent) => {
    const began = start.current;
    if (began === undefined) return;
    const by = {
      x: Math.round((event.pageX - began.x) / began.column),
      y: Math.round((event.pageY - began.y) / LINE),
    };
    began.last = pull(began.from, by);
    hold(began.last);
  };
  const end = (event: PointerEvent) => {
    const began = start.current;
    start.current = undefined;
    if (began === undefined) return;
    const over = document
      .elementsFromPoint(event.clientX, event.clientY)
      .map((element) => element.closest<HTMLElement>("[data-part]"))
      .find(Boolean);
    const into = over ? Number(over.dataset.part) : part;
    if (into === part || !over) return drop({ place: began.last, part });
    // Its line in the other section is where it was dropped.
    const top = over.querySelector("[data-grid]")?.getBoundingClientRect().top ?? event.clientY;
    drop({ place: { ...began.last, y: Math.max(Math.round((event.clientY - top) / LINE), 0) }, part: into });
  };
  return { onPointerDown, onPointerMove, onPointerUp: end, onPointerCancel: end };
}

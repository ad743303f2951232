/** Makes the threshold line draggable and reports its value on release. */
import type uPlot from "uplot";

/** How close the pointer must be to grab it, in pixels. */
const GRIP = 7;

export function dragThreshold(
  chart: uPlot,
  threshold: number | undefined,
  moved: (value: number) => void,
): () => void {
  if (threshold === undefined) return () => {};
  const { over } = chart;
  const near = (event: PointerEvent) => Math.abs(event.offsetY - chart.valToPos(threshold, "y")) <= GRIP;
  let held = false;
  const down = (event: PointerEvent) => {
    if (!near(event)) return;
    held = true;
    over.setPointerCapture(event.pointerId);
    event.preventDefault();
  };
  const move = (event: PointerEvent) => {
    if (held || near(event)) over.dataset.drag = "";
    else delete over.dataset.drag;
  };
  const up = (event: PointerEvent) => {
    if (!held) return;
    held = false;
    moved(chart.posToVal(event.offsetY, "y"));
  };
  over.addEventListener("pointerdown", down);
  over.addEventListener("pointermove", move);
  over.addEventListener("pointerup", up);
  return () => {
    over.removeEventListener("pointerdown", down);
    over.removeEventListener("pointermove", move);
    over.removeEventListener("pointerup", up);
  };
}

/**
 * Keeps one uPlot while the set of lines is unchanged. New values go into the existing chart, so that the cursor and
 * pinned values survive a refresh.
 */
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { type RefObject, useEffect, useRef } from "react";
import { columnsOf } from "./lines";
import { chartOptions, type Drawn } from "./options";
import { dragThreshold } from "./threshold";

interface Wanted {
  drawn: Drawn;
  height: number;
  sync: string | undefined;
  /** The lines that are hidden. */
  hidden: ReadonlySet<string>;
  zoom: ((from: number, to: number) => void) | undefined;
  moveThreshold: ((value: number) => void) | undefined;
}

const LEAST_WIDTH = 120;

export function usePlot(place: RefObject<HTMLElement | null>, wanted: Wanted): RefObject<uPlot | null> {
  const chart = useRef<uPlot | null>(null);
  const latest = useRef(wanted);
  latest.current = wanted;
  const { drawn, height, sync, hidden, zoom, moveThreshold } = wanted;
  const { lines, colours, unit, language, threshold, from, to, spans, look } = drawn;
  // The options that uPlot cannot change after construction.
  const made = JSON.stringify([
    lines.map(({ name }) => name),
    look?.key,
    colours,
    unit,
    language,
    height,
    sync,
    zoom !== undefined,
  ]);

  // biome-ignore lint/correctness/useExhaustiveDependencies: `made` stands for what is read here
  useEffect(() => {
    const element = place.current;
    if (element === null) return;
    const width = () => Math.max(element.clientWidth, LEAST_WIDTH);
    const plot = new uPlot(
      chartOptions(() => latest.current.drawn, {
        width: width(),
        height,
        element,
        sync,
        zoom: zoom && ((from, to) => latest.current.zoom?.(from, to)),
      }),
      look?.columns(hidden) ?? columnsOf(latest.current.drawn.lines),
      element,
    );
    chart.current = plot;
    // The observer also reports the initial size, and uPlot redraws even if the size is unchanged.
    const observer = new ResizeObserver(() => {
      if (width() !== plot.width) plot.setSize({ width: width(), height });
    });
    observer.observe(element);
    return () => {
      observer.disconnect();
      plot.destroy();
      chart.current = null;
    };
  }, [made, place]);

  // biome-ignore lint/correctness/useExhaustiveDependencies: a chart that was made anew, and all that is drawn from `drawn`
  useEffect(() => {
    const plot = chart.current;
    if (plot === null) return;
    plot.batch(() => {
      lines.forEach(({ name }, at) => {
        if (plot.series[at + 1]?.show !== !hidden.has(name))
          plot.setSeries(at + 1, { show: !hidden.has(name) });
      });
      plot.delBand(null);
      for (const band of look?.bands(hidden) ?? []) plot.addBand(band);
      plot.setData(look?.columns(hidden) ?? columnsOf(lines));
    });
  }, [made, lines, from, to, spans, threshold, hidden, look]);

  // biome-ignore lint/correctness/useExhaustiveDependencies: a chart that was made anew
  useEffect(() => {
    if (chart.current === null || moveThreshold === undefined) return;
    return dragThreshold(chart.current, threshold, (value) => latest.current.moveThreshold?.(value));
  }, [made, threshold, moveThreshold === undefined]);

  return chart;
}

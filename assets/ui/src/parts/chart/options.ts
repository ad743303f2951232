/** How uPlot draws: scales, axes, lines, cursor, zoom. */
import type uPlot from "uplot";
import { drawSpans, drawThreshold } from "./draw";
import { alone, type Line, type Span } from "./lines";
import { rangeOf, spanOf } from "./range";
import { tooltip } from "./tooltip";
import { marksOf, onAxis, type Unit } from "./unit";

/**
 * A dashboard's overrides of the drawing options. They are functions, so that their code is loaded only with
 * dashboards. Change `key` when they change.
 */
export interface Look {
  key: string;
  columns: (hidden: ReadonlySet<string>) => uPlot.AlignedData;
  bands: (hidden: ReadonlySet<string>) => uPlot.Band[];
  /** The options of the line at this index. */
  series: (at: number, colour: string) => uPlot.Series;
  /** In place of the one vertical axis. */
  axes: readonly ValueAxis[];
  draw: (chart: uPlot) => void;
}

export interface ValueAxis {
  /** The key of its scale, which its series name. */
  scale: string;
  unit: Unit;
  isRight?: boolean;
  range?: (usual: [number, number]) => [number, number];
}

/** The chart's current data, which changes without the chart being recreated. */
export interface Drawn {
  lines: readonly Line[];
  /** One a line. */
  colours: readonly string[];
  /** Seconds since the epoch. */
  from: number;
  to: number;
  unit: Unit;
  threshold: number | undefined;
  above: boolean;
  spans: readonly Span[];
  language: string;
  look?: Look | undefined;
}

interface Fixed {
  width: number;
  height: number;
  /** Carries the colours and the font. */
  element: HTMLElement;
  /** Charts with the same key move their cursors together. */
  sync: string | undefined;
  /** Called when the user drags out a range; without it, dragging is disabled. */
  zoom: ((from: number, to: number) => void) | undefined;
}

/** A span of fewer pixels was a click. */
const CLICK = 6;
/** Above this many lines, they are drawn thinner. */
const CROWD = 20;

/** Many lines are drawn one device pixel wide: they overlap less and render much faster. */
export const widthAmong = (count: number, wanted = 1.5) =>
  count > CROWD ? Math.min(wanted, 1 / devicePixelRatio) : wanted;

export function chartOptions(now: () => Drawn, { width, height, element, sync, zoom }: Fixed): uPlot.Options {
  const css = getComputedStyle(element);
  const colour = (name: string) => css.getPropertyValue(name).trim();
  const axis = {
    stroke: colour("--wk-muted"),
    grid: { stroke: colour("--wk-line"), width: 1 },
    ticks: { show: false },
    // uPlot scales only whole pixels for dense screens.
    font: `12px ${css.fontFamily}`,
  };
  const { unit, lines, colours } = now();
  const valueAxes = (): readonly ValueAxis[] => now().look?.axes ?? [{ scale: "y", unit }];
  return {
    width,
    height,
    legend: { show: false },
    cursor: {
      // A click pins what is shown, the next one frees it.
      lock: true,
      drag: { x: zoom !== undefined, y: false, setScale: false, dist: CLICK },
      points: { size: 6 },
      bind: { dblclick: () => null },
      // Sync only the cursor, so that a zoom on one chart is reported once.
      ...(sync
        ? {
            sync: {
              key: sync,
              filters: { pub: (type) => type === "mousemove" || type === "mouseleave", sub: () => true },
            },
          }
        : {}),
    },
    scales: {
      x: { range: () => spanOf(now()) },
      ...Object.fromEntries(
        valueAxes().map(({ scale, unit }, at): [string, uPlot.Scale] => [
          scale,
          {
            range: (_, low, high) => {
              const usual = rangeOf(low, high, now().threshold, unit);
              return valueAxes()[at]?.range?.(usual) ?? usual;
            },
          },
        ]),
      ),
    },
    axes: [
      { ...axis, values: clock, space: 62, size: 30 },
      ...valueAxes().map(({ scale, unit, isRight }, at): uPlot.Axis => {
        const marks = marksOf(unit);
        return {
          ...axis,
          scale,
          side: isRight ? 1 : 3,
          grid: { ...axis.grid, show: at === 0 },
          size: (_, values) => 16 + 6.4 * Math.max(3, ...(values ?? []).map((value) => value.length)),
          values: (_, splits) => onAxis(splits, unit),
          ...(marks ? { incrs: marks } : {}),
        };
      }),
    ],
    series: [
      {},
      ...lines.map((line, at) => ({
        label: line.name,
        stroke: colours[at],
        width: widthAmong(lines.length),
        points: dots(colours[at]),
        spanGaps: false,
        ...now().look?.series(at, colours[at] ?? ""),
      })),
    ],
    hooks: {
      drawClear: [(chart) => drawSpans(chart, now().spans, now().to, colour("--wk-bar-bad"))],
      draw: [
        (chart) => drawThreshold(chart, now().threshold, now().above, colour("--wk-critical")),
        (chart) => now().look?.draw(chart),
      ],
      setSelect: [
        (chart) => {
          const { left, width } = chart.select;
          if (width < CLICK) return;
          chart.setSelect({ left: 0, width: 0, top: 0, height: 0 }, false);
          zoom?.(chart.posToVal(left, "x"), chart.posToVal(left + width, "x"));
        },
      ],
    },
    plugins: [tooltip(now)],
  };
}

/** Dots for isolated values. */
export const dots = (fill: string | undefined): uPlot.Series.Points => ({
  show: false,
  size: 5,
  ...(fill ? { fill } : {}),
  filter: (chart, series) => alone(chart.data[series] ?? []),
});

const pad = (value: number) => String(value).padStart(2, "0");

/** Hours, or days where the range is long; seconds where it is short. */
function clock(_: uPlot, splits: number[]): string[] {
  const step = (splits[1] ?? 0) - (splits[0] ?? 0);
  return splits.map((second) => {
    const at = new Date(second * 1000);
    if (step >= 86_400 || (at.getHours() === 0 && at.getMinutes() === 0 && at.getSeconds() === 0))
      return `${pad(at.getMonth() + 1)}-${pad(at.getDate())}`;
    const minutes = `${pad(at.getHours())}:${pad(at.getMinutes())}`;
    return step > 0 && step < 60 ? `${minutes}:${pad(at.getSeconds())}` : minutes;
  });
}

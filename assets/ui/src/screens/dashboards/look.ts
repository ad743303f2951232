/** How dashboards draw lines: filled, stacked, as bars, with marked values. */
import uPlot from "uplot";
import { columnsOf } from "../../parts/chart/lines";
import { dots, type Look, type ValueAxis, widthAmong } from "../../parts/chart/options";
import { isApart } from "../../parts/chart/range";
import type { Axis, PanelLine } from "../../parts/dashboard/lines";

/** From this fill opacity on, the area below a line reads as an amount. */
const DENSE = 0.5;

const scaleOf = (axis: number) => (axis === 0 ? "y" : `y${axis}`);

/** `isLow`: there is room for about three marks on a vertical axis. */
export function lookOf(axes: readonly Axis[], lines: readonly PanelLine[], isLow = false): Look {
  return {
    key: JSON.stringify([
      axes.map(({ unit, isRight }) => [unit.key, isRight]),
      lines.map(({ axis, fill, width, shape, isDashed, config }) => [
        axis,
        fill,
        width,
        shape,
        isDashed,
        config.custom.spanNulls,
      ]),
    ]),
    columns: (hidden) => heightsOf(lines, hidden),
    bands: (hidden) => bandsOf(lines, hidden),
    series: (at, colour) => seriesOf(lines[at], colour, lines.length),
    axes: axes.map((axis, at) => valueAxisOf(axis, at, lines, isLow)),
    draw: (chart) => {
      for (const [at, { levels }] of axes.entries()) {
        for (const { value, colour } of levels) mark(chart, chart.valToPos(value, scaleOf(at), true), colour);
      }
    },
  };
}

function valueAxisOf(
  { unit, isRight, min, max }: Axis,
  at: number,
  lines: readonly PanelLine[],
  isLow: boolean,
): ValueAxis {
  // Twice the height has to be twice as much.
  const isAmount = lines.some(
    ({ axis, stack, fill, shape }) => axis === at && (stack || fill >= DENSE || shape === "bars"),
  );
  return {
    scale: scaleOf(at),
    unit,
    isRight,
    range: (usual) => {
      const [low, high] = isLow ? withSecondMark(usual, unit.marks) : usual;
      const [from, to] = [
        min ?? (isAmount ? Math.min(low, 0) : low),
        max ?? (isAmount ? Math.max(high, 0) : high),
      ];
      return isApart(from, to) ? [from, to] : [low, high];
    },
  };
}

/** A low axis around zero may have no other mark, and so no scale: its longer side is extended to one. */
function withSecondMark([low, high]: [number, number], marks: number[] | undefined): [number, number] {
  if (low >= 0 || high <= 0) return [low, high];
  const size = Math.max(-low, high);
  const power = 10 ** Math.floor(Math.log10(size));
  const mark = (marks ?? [1, 2, 2.5, 5, 10].map((step) => step * power)).find((step) => step >= size) ?? size;
  return high >= -low ? [low, mark] : [-mark, high];
}

function seriesOf(line: PanelLine | undefined, colour: string, count: number): uPlot.Series {
  const { shape, width, fill, isDashed } = line ?? {};
  const { bars, stepped } = uPlot.paths;
  return {
    scale: scaleOf(line?.axis ?? 0),
    spanGaps: line?.config.custom.spanNulls === true,
    width: shape === "points" ? 0 : widthAmong(count, width),
    points:
      shape === "points"
        ? { show: true, size: 4, fill: colour }
        : shape === "bars"
          ? { show: false }
          : dots(colour),
    ...(fill ? { fill: faded(colour, fill) } : {}),
    ...(isDashed ? { dash: [6, 4] } : {}),
    ...(shape === "bars" && bars ? { paths: bars({ size: [0.8, 60] }) } : {}),
    ...(shape === "steps" && stepped ? { paths: stepped({ align: 1 }) } : {}),
  };
}

/** `#rrggbb` with an opacity. */
const faded = (colour: string, share: number) =>
  `${colour}${Math.round(share * 255)
    .toString(16)
    .padStart(2, "0")}`;

/** Each line's drawn height: on top of the earlier lines of its stack, skipping hidden ones. */
export function heightsOf(lines: readonly PanelLine[], hidden: ReadonlySet<string>): uPlot.AlignedData {
  const [times] = columnsOf(lines);
  const sums = new Map<string, number[]>();
  const heights = lines.map((line) => {
    const { name, stack, isMirrored } = line;
    const column = valuesAt(line, times).map((value) => (value !== null && isMirrored ? -value : value));
    if (stack === undefined || hidden.has(name)) return column;
    const sum = sums.get(stack.key) ?? [];
    sums.set(stack.key, sum);
    return column.map((value, time) => {
      // A gap in one line is no gap in those above it.
      if (value === null) return null;
      sum[time] = (sum[time] ?? 0) + value;
      return sum[time];
    });
  });
  const scaled = heights.map((column, at) => {
    const stack = lines[at]?.stack;
    const sum = stack?.isPercent ? sums.get(stack.key) : undefined;
    return sum ? column.map((height, time) => height && height / Math.abs(sum[time] || 1)) : column;
  });
  return [times, ...scaled];
}

/**
 * Queries of one panel may have different steps. Between two of its own points a line has no gap: it
 * would fall apart into dots, and what is stacked on it would drop to zero.
 */
function valuesAt({ values, shape }: PanelLine, times: ArrayLike<number>): (number | null)[] {
  const points = values.toSorted(([a], [b]) => a - b);
  const finite = (value: number | null) => (Number.isFinite(value) ? value : null);
  let next = 0;
  return Array.from(times, (time) => {
    while ((points[next]?.[0] ?? Number.POSITIVE_INFINITY) <= time) next += 1;
    const [from, before] = points[next - 1] ?? [time, null];
    const [to, after] = points[next] ?? [time, null];
    if (from === time) return finite(before);
    if (before === null || after === null || shape === "bars" || shape === "points") return null;
    return finite(shape === "steps" ? before : before + ((after - before) * (time - from)) / (to - from));
  });
}

/** Each stacked line is filled to the one before it that is shown. */
export function bandsOf(lines: readonly PanelLine[], hidden: ReadonlySet<string>): uPlot.Band[] {
  const tops = new Map<string, number>();
  return lines.flatMap(({ name, stack }, at): uPlot.Band[] => {
    if (stack === undefined || hidden.has(name)) return [];
    const before = tops.get(stack.key);
    tops.set(stack.key, at + 1);
    return before === undefined ? [] : [{ series: [at + 1, before], dir: stack.isDownward ? 1 : -1 }];
  });
}

function mark({ ctx, bbox }: uPlot, y: number, colour: string) {
  if (y < bbox.top || y > bbox.top + bbox.height) return;
  ctx.save();
  ctx.strokeStyle = colour;
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([6 * devicePixelRatio, 4 * devicePixelRatio]);
  ctx.beginPath();
  ctx.moveTo(bbox.left, y);
  ctx.lineTo(bbox.left + bbox.width, y);
  ctx.stroke();
  ctx.restore();
}

/** How dashboards draw lines: filled, stacked, as bars, with marked values. */
import uPlot from "uplot";
import { columnsOf } from "../../parts/chart/lines";
import { dots, type Look, widthAmong } from "../../parts/chart/options";
import { isApart } from "../../parts/chart/range";
import type { Group, PanelLine } from "../../parts/dashboard/lines";

/** From here on the area below a line is read as an amount. */
const DENSE = 0.5;

/** `lines` are those of the group that are drawn. */
export function lookOf({ isStacked, min, max, levels }: Group, lines: readonly PanelLine[]): Look {
  // Twice the height has to be twice as much.
  const isAmount = isStacked || lines.some(({ fill, shape }) => fill >= DENSE || shape === "bars");
  return {
    key: JSON.stringify([
      isStacked,
      lines.map(({ fill, width, shape, isDashed }) => [fill, width, shape, isDashed]),
    ]),
    columns: (hidden) => (isStacked ? stacked(lines, hidden) : columnsOf(lines)),
    bands: (hidden) => (isStacked ? bandsOf(lines, hidden) : []),
    series: (at, colour) => seriesOf(lines[at], colour, lines.length),
    range: ([low, high]) => {
      const [from, to] = [min ?? (isAmount ? Math.min(low, 0) : low), max ?? high];
      return isApart(from, to) ? [from, to] : [low, high];
    },
    draw: (chart) => {
      for (const { value, colour } of levels) mark(chart, value, colour);
    },
  };
}

function seriesOf(line: PanelLine | undefined, colour: string, count: number): uPlot.Series {
  const { shape, width, fill, isDashed } = line ?? {};
  const { bars, stepped } = uPlot.paths;
  return {
    width: shape === "points" ? 0 : widthAmong(count, width),
    points: shape === "points" ? { show: true, size: 5 } : shape === "bars" ? { show: false } : dots(colour),
    ...(fill ? { fill: faded(colour, fill) } : {}),
    ...(isDashed ? { dash: [6, 4] } : {}),
    ...(shape === "bars" && bars ? { paths: bars({ size: [0.8, 60] }) } : {}),
    ...(shape === "steps" && stepped ? { paths: stepped({ align: 1 }) } : {}),
  };
}

/** `#rrggbb`, so dense. */
const faded = (colour: string, share: number) =>
  `${colour}${Math.round(share * 255)
    .toString(16)
    .padStart(2, "0")}`;

/** Each line has those below it added, the first at the bottom. What is hidden takes no room. */
export function stacked(lines: readonly PanelLine[], hidden: ReadonlySet<string>): uPlot.AlignedData {
  const [times, ...columns] = columnsOf(lines);
  const sums = new Array<number>(times.length).fill(0);
  const drawn = columns.map((column, at) => {
    if (hidden.has(lines[at]?.name ?? "")) return column;
    return Array.from(column, (value, time) => {
      // A gap in one line is no gap in those above it.
      if (value == null) return null;
      sums[time] = (sums[time] ?? 0) + value;
      return sums[time] ?? null;
    });
  });
  return [times, ...drawn];
}

/** Each line is filled down to the one below it that is shown. */
export function bandsOf(lines: readonly PanelLine[], hidden: ReadonlySet<string>): uPlot.Band[] {
  const shown = lines.flatMap(({ name }, at) => (hidden.has(name) ? [] : [at + 1]));
  return shown.slice(1).map((upper, at) => ({ series: [upper, shown[at] ?? upper] }));
}

function mark(chart: uPlot, value: number, colour: string) {
  const { ctx, bbox } = chart;
  const y = chart.valToPos(value, "y", true);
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

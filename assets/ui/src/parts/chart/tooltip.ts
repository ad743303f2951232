/** The tooltip: time and values under the pointer, highest first, the nearest line in bold. */
import type uPlot from "uplot";
import { absolute } from "../time";
import { valueAt } from "./lines";
import type { Drawn } from "./options";
import { inUnit } from "./unit";

/** The row limit. */
const ROWS = 12;
const GAP = 14;

export function tooltip(now: () => Drawn): uPlot.Plugin {
  const box = document.createElement("div");
  box.className = "wk-tip";
  box.hidden = true;
  return {
    hooks: {
      init: (chart) => chart.over.append(box),
      setCursor: (chart) => {
        const { idx, left = -1 } = chart.cursor;
        const time = idx == null ? undefined : chart.data[0][idx];
        // Charts on a page share the cursor; only the hovered or focused one shows a tooltip.
        const meant = chart.over.matches(":hover") || chart.root.parentElement === document.activeElement;
        box.hidden = time === undefined || left < 0 || !meant;
        if (idx == null || time === undefined || box.hidden) return;
        const head = document.createElement("b");
        head.textContent = absolute(time * 1000, now().language);
        box.replaceChildren(head, ...rowsOf(chart, idx, now()));
        box.style.left = `${beside(left, chart, box.offsetWidth)}px`;
      },
    },
  };
}

/** Right of the cursor, or left if there is no room; clamped on a small screen. */
function beside(left: number, { over, root }: uPlot, width: number): number {
  const room = root.clientWidth - over.offsetLeft - width;
  const place = left + GAP <= room ? left + GAP : left - GAP - width;
  return Math.min(Math.max(place, -over.offsetLeft), room);
}

function rowsOf(chart: uPlot, at: number, { lines, colours, unit }: Drawn): HTMLElement[] {
  const time = chart.data[0][at] ?? 0;
  const values = lines.flatMap((line, index) => {
    const height = chart.data[index + 1]?.[at];
    const shown = chart.series[index + 1]?.show !== false;
    // The line may be stacked on others.
    const value = valueAt(line, time);
    if (height == null || value == null || !shown) return [];
    const y = chart.valToPos(height, chart.series[index + 1]?.scale ?? "y");
    return [{ name: line.name, colour: colours[index] ?? "", value, unit: line.unit ?? unit, y }];
  });
  const { top = -1 } = chart.cursor;
  const away = ({ y }: { y: number }) => Math.abs(y - top);
  const nearest = values.reduce<(typeof values)[number] | undefined>(
    (best, each) => (best === undefined || away(each) < away(best) ? each : best),
    undefined,
  );
  return values
    .sort((a, b) => b.value - a.value)
    .slice(0, ROWS)
    .map((each) => {
      const row = document.createElement("div");
      const [label, number] = [document.createElement("span"), document.createElement("span")];
      label.textContent = each.name;
      label.style.setProperty("--line", each.colour);
      number.textContent = inUnit(each.value, each.unit);
      if (each === nearest && values.length > 1) row.dataset.near = "";
      row.append(label, number);
      return row;
    });
}

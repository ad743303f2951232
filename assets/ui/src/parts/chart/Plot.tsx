/** The canvas of a chart. Keys move its cursor and zoom, and the values at the cursor are announced. */
import { type KeyboardEvent, useRef } from "react";
import { absolute } from "../time";
import style from "./Chart.module.css";
import { valueAt } from "./lines";
import { inUnit } from "./unit";
import { usePlot } from "./usePlot";

type PlotProps = Parameters<typeof usePlot>[1] & {
  label: string;
  say: (text: string) => void;
};

export function Plot({ label, say, ...wanted }: PlotProps) {
  const place = useRef<HTMLDivElement>(null);
  const chart = usePlot(place, wanted);
  const { lines, from, to, unit, language } = wanted.drawn;

  const press = (event: KeyboardEvent) => {
    const plot = chart.current;
    if (plot === null || event.ctrlKey || event.metaKey || event.altKey) return;
    const times = plot.data[0];
    const last = times.length - 1;
    const at = plot.cursor.idx ?? last;
    const factor = { "+": 0.5, "=": 0.5, "-": 2 }[event.key];
    if (factor !== undefined && wanted.zoom) {
      event.preventDefault();
      const middle = times[at] ?? (from + to) / 2;
      wanted.zoom(middle - (middle - from) * factor, middle + (to - middle) * factor);
      return;
    }
    const next = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: last }[event.key];
    if (next === undefined || last < 0) return;
    event.preventDefault();
    const place = Math.min(Math.max(next, 0), last);
    const time = times[place] ?? from;
    plot.setCursor({ left: plot.valToPos(time, "x"), top: plot.over.clientHeight / 2 });
    const shown = lines.filter(({ name }) => !wanted.hidden.has(name)).slice(0, 5);
    const values = shown.map((line) => {
      const value = valueAt(line, time);
      return `${line.name} ${inUnit(value, line.unit ?? unit)}`;
    });
    say(`${absolute(time * 1000, language)}: ${values.join(", ")}`);
  };

  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: keys move the cursor of the chart
    <div ref={place} className={style.plot} tabIndex={0} role="img" aria-label={label} onKeyDown={press} />
  );
}

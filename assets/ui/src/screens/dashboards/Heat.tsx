/** How often each size was measured: the denser, the more often. */
import { type PointerEvent, useEffect, useMemo, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import { heatOf } from "../../parts/dashboard/heat";
import { humanNumber } from "../../parts/number";
import { absolute } from "../../parts/time";
import { useBoard } from "./board";
import type { ViewProps } from "./view";
import style from "./views.module.css";

/** Red, green and blue of the densest place; the emptiest has none. */
const colours = { light: [24, 100, 171], dark: [116, 192, 252] } as const;
/** More names than that cannot be read. */
const NAMES = 8;

export function Heat({ title, data, options }: ViewProps) {
  const { t, i18n } = useTranslation();
  const { scheme } = useBoard();
  const canvas = useRef<HTMLCanvasElement>(null);
  const [hoverText, setHoverText] = useState("");
  const heat = useMemo(() => heatOf(data.drawn, options.calculate === true), [data.drawn, options]);
  const { times, rows, counts, most } = heat;

  useEffect(() => {
    const context = canvas.current?.getContext("2d");
    if (!context || rows.length === 0 || times.length === 0) return;
    const image = context.createImageData(times.length, rows.length);
    for (const [row, line] of counts.entries()) {
      for (const [column, count] of line.entries()) {
        const at = ((rows.length - 1 - row) * times.length + column) * 4;
        image.data.set(colours[scheme], at);
        // Rare ones must be seen beside frequent ones.
        image.data[at + 3] = count > 0 ? 40 + Math.sqrt(count / most) * 215 : 0;
      }
    }
    context.putImageData(image, 0, 0);
  }, [times, rows, counts, most, scheme]);

  const point = ({ clientX, clientY, currentTarget }: PointerEvent) => {
    const { left, top, width, height } = currentTarget.getBoundingClientRect();
    const column = Math.floor(((clientX - left) / width) * times.length);
    const row = rows.length - 1 - Math.floor(((clientY - top) / height) * rows.length);
    const time = times[column];
    const count = counts[row]?.[column];
    if (time === undefined || count === undefined) return setHoverText("");
    const size = rows[row] ?? "";
    setHoverText(
      t("dashboards.heat.here", {
        time: absolute(time * 1000, i18n.language),
        size,
        value: humanNumber(count),
      }),
    );
  };
  const every = Math.ceil(rows.length / NAMES);
  return (
    <>
      <div className={style.heat}>
        <div className={style.sizes} aria-hidden="true">
          {/* biome-ignore lint/suspicious/noArrayIndexKey: a row is its place */}
          {rows.map((row, at) => (at % every === 0 ? <span key={at}>{row}</span> : null))}
        </div>
        <canvas
          ref={canvas}
          width={Math.max(times.length, 1)}
          height={Math.max(rows.length, 1)}
          role="img"
          aria-label={t("dashboards.heat.label", { title, least: rows[0] ?? "–", most: rows.at(-1) ?? "–" })}
          onPointerMove={point}
          onPointerLeave={() => setHoverText("")}
        />
      </div>
      <p className={style.note}>{hoverText || t("dashboards.heat.help")}</p>
    </>
  );
}

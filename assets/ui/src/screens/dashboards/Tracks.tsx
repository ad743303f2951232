/** States over time: one row per series, and one segment per state. */
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { lineColours } from "../../parts/chart/colours";
import { inkOn } from "../../parts/dashboard/colour";
import { meaningsOf, type Run, tracksOf } from "../../parts/dashboard/timeline";
import { shortSpan } from "../../parts/time";
import { useBoard } from "./board";
import { Scrolled } from "./Scrolled";
import type { ViewProps } from "./view";
import style from "./views.module.css";

/** This many rows always fit without scrolling. */
const FEW = 4;
/** The number of ticks on the time axis. */
const MARKS = 4;

export function Tracks({ title, data: { drawn, from, to }, options }: ViewProps) {
  const { t, i18n } = useTranslation();
  const { scheme } = useBoard();
  const tracks = useMemo(() => tracksOf(drawn, options.mergeValues !== false), [drawn, options]);
  const meanings = useMemo(() => meaningsOf(tracks), [tracks]);
  const usual = lineColours(
    meanings.map(({ text }) => ({ name: text })),
    scheme,
  );
  const colourOf = ({ text, colour }: Pick<Run, "text" | "colour">) =>
    colour ?? usual[meanings.findIndex((meaning) => meaning.text === text)] ?? "#868e96";
  const span = to - from || 1;
  const clock = new Intl.DateTimeFormat(i18n.language, {
    hour: "2-digit",
    minute: "2-digit",
    hour12: false,
    ...(span > 86_400 ? { month: "2-digit", day: "2-digit" } : {}),
  });
  return (
    <>
      <Scrolled label={title} many={tracks.length > FEW} className={style.tracks}>
        {tracks.map(({ name, runs }) => (
          <div key={name} className={style.track}>
            <span className={style.cut} title={name}>
              {name}
            </span>
            <span
              className={style.line}
              role="img"
              aria-label={t("dashboards.state_now", { name, state: runs.at(-1)?.text ?? "–" })}
            >
              {runs.map((run) => {
                const colour = colourOf(run);
                const [start, end] = [Math.max(run.from, from), Math.min(run.to, to)];
                return (
                  <i
                    key={run.from}
                    className={style.run}
                    title={`${run.text}, ${shortSpan(run, i18n.language)}`}
                    style={{
                      left: `${((start - from) / span) * 100}%`,
                      width: `${Math.max(((end - start) / span) * 100, 0.3)}%`,
                      background: colour,
                      color: inkOn(colour),
                    }}
                  >
                    {options.showValue === "never" ? null : run.text}
                  </i>
                );
              })}
            </span>
          </div>
        ))}
      </Scrolled>
      <div className={style.clock} aria-hidden="true">
        <span />
        <span>
          {Array.from({ length: MARKS + 1 }, (_, mark) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: a mark is its place
            <i key={mark}>{clock.format((from + (span * mark) / MARKS) * 1000)}</i>
          ))}
        </span>
      </div>
      <div className={style.meanings}>
        {meanings.map((meaning) => (
          <span key={meaning.text}>
            <i className={style.dot} style={{ background: colourOf(meaning) }} />
            {meaning.text}
          </span>
        ))}
      </div>
    </>
  );
}

/** Single values: as numbers, on a dial, as bars, as parts of a whole. */
import type { CSSProperties } from "react";
import { useMemo, useRef } from "react";
import { useTranslation } from "react-i18next";
import { lineColours } from "../../parts/chart/colours";
import { inked, inkOn } from "../../parts/dashboard/colour";
import { type Fields, list, text } from "../../parts/dashboard/json";
import { endsOf, isPlaced, type Single, shareOf, singlesOf, stretchesOf } from "../../parts/dashboard/values";
import { useBoard } from "./board";
import { Scrolled } from "./Scrolled";
import { useWidth } from "./useInViewport";
import type { ViewProps } from "./view";
import style from "./views.module.css";

/** This many values always fit without scrolling. */
const FEW = 4;

const useSingles = ({ data, options }: ViewProps) =>
  useMemo(() => singlesOf(data.drawn, options), [data.drawn, options]);

/** Prefix and postfix of old panels. */
function around(shown: string, options: Fields): string {
  const [before = "", after = ""] = list(options.around).map(String);
  return `${before}${shown}${after}`;
}

/** How long a text is, in letters; those of Chinese are wider. */
const lengthOf = (shown: string) =>
  [...shown].reduce((sum, letter) => sum + (letter > "\u2e7f" ? 1.5 : 1), 0);

export function Stats(props: ViewProps) {
  const singles = useSingles(props);
  const { scheme } = useBoard();
  const { options } = props;
  const colours = text(options.colorMode) ?? "value";
  const mode = text(options.textMode) ?? "auto";
  const isNamed = mode === "auto" ? singles.length > 1 : mode !== "value";
  return (
    <Scrolled label={props.title} many={singles.length > FEW} className={style.values}>
      {singles.map((single, at) => {
        const { name, colour, line } = single;
        const shown = mode === "name" ? name : around(single.text, options);
        const filled = colour !== undefined && colours.startsWith("background");
        const look: CSSProperties = filled
          ? { background: colour, color: inkOn(colour) }
          : { color: colour && colours !== "none" ? inked(colour, scheme) : undefined };
        return (
          // biome-ignore lint/suspicious/noArrayIndexKey: two may have one name, and none moves
          <div key={at} className={style.value} style={look}>
            <div className={style.reading}>
              {isNamed && mode !== "name" ? <span className={style.name}>{name}</span> : null}
              {mode === "none" ? null : (
                <span
                  className={style.number}
                  style={{ "--length": Math.max(lengthOf(shown), 3) } as CSSProperties}
                >
                  {shown}
                </span>
              )}
            </div>
            {options.graphMode === "none" ? null : <Spark line={line} />}
          </div>
        );
      })}
    </Scrolled>
  );
}

const WIDE = 300;
const HIGH = 60;

/** A decorative sparkline behind the number. */
function Spark({ line }: Pick<Single, "line">) {
  const known = line.filter(([, value]) => value !== null);
  if (known.length < 2) return null;
  const values = known.map(([, value]) => value ?? 0);
  const [least, most] = [Math.min(...values), Math.max(...values)];
  const from = known[0]?.[0] ?? 0;
  const span = (known.at(-1)?.[0] ?? 1) - from || 1;
  const points = known.map(([at, value]) => {
    const height = most === least ? 0.5 : ((value ?? 0) - least) / (most - least);
    return `${(((at - from) / span) * WIDE).toFixed(1)},${(HIGH - 2 - height * (HIGH - 4)).toFixed(1)}`;
  });
  return (
    <svg
      className={style.spark}
      viewBox={`0 0 ${WIDE} ${HIGH}`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      <polygon points={`0,${HIGH} ${points.join(" ")} ${WIDE},${HIGH}`} fill="currentColor" />
    </svg>
  );
}

/** A point on the dial, which is open at the bottom. */
function place(share: number, radius: number): string {
  const angle = Math.PI * (0.9 + share * 1.2);
  return `${(60 + radius * Math.cos(angle)).toFixed(2)} ${(58 + radius * Math.sin(angle)).toFixed(2)}`;
}

const arc = (from: number, to: number, radius: number) =>
  `M ${place(from, radius)} A ${radius} ${radius} 0 ${(to - from) * 1.2 > 1 ? 1 : 0} 1 ${place(to, radius)}`;

export function Dials(props: ViewProps) {
  const singles = useSingles(props);
  const { scheme } = useBoard();
  return (
    <Scrolled label={props.title} many={singles.length > FEW} className={style.values}>
      {singles.map((single, at) => {
        const { name, colour, value, config } = single;
        const shown = around(single.text, props.options);
        const ends = endsOf(config, singles);
        const ink = colour && inked(colour, scheme);
        return (
          // biome-ignore lint/suspicious/noArrayIndexKey: two may have one name, and none moves
          <div key={at} className={style.value}>
            <svg className={style.dial} viewBox="0 0 120 80" role="img" aria-label={`${name} ${shown}`}>
              <path d={arc(0, 1, 44)} fill="none" stroke="var(--wk-line)" strokeWidth={11} />
              <path
                d={arc(0, shareOf(value, ends), 44)}
                fill="none"
                stroke={colour ?? "var(--wk-accent)"}
                strokeWidth={11}
              />
              {stretchesOf(config, ends).map(({ from, to, colour }) => (
                <path key={from} d={arc(from, to, 53)} fill="none" stroke={colour} strokeWidth={3} />
              ))}
              <text
                x={60}
                y={64}
                textAnchor="middle"
                style={{ color: ink, fontSize: Math.min(22, 105 / lengthOf(shown)) }}
              >
                {shown}
              </text>
            </svg>
            {singles.length > 1 ? <span className={style.name}>{name}</span> : null}
          </div>
        );
      })}
    </Scrolled>
  );
}

export function Bars(props: ViewProps) {
  const singles = useSingles(props);
  const { scheme } = useBoard();
  return (
    <Scrolled label={props.title} many={singles.length > FEW} className={style.bars}>
      {singles.map(({ name, text, colour, value, config }, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: two may have one name, and none moves
        <div key={at} className={style.bar}>
          <span className={style.cut} title={name}>
            {name}
          </span>
          <span className={style.rail}>
            <i
              style={{
                width: `${shareOf(value, endsOf(config, singles)) * 100}%`,
                background: colour ?? "var(--wk-accent)",
              }}
            />
          </span>
          <b style={{ color: colour && inked(colour, scheme) }}>{text}</b>
        </div>
      ))}
    </Scrolled>
  );
}

const ROUND = 2 * Math.PI * 40;
/** A narrower place has no room for names beside the pie. */
const BESIDE = 400;

export function Pie(props: ViewProps) {
  const { t } = useTranslation();
  const { scheme } = useBoard();
  const singles = useSingles(props).filter(({ value }) => isPlaced(value) && value > 0);
  const colours = lineColours(
    singles.map(({ name, config }) => ({ name, own: config.fixed })),
    scheme,
  );
  const place = useRef<HTMLDivElement>(null);
  const isNarrow = (useWidth(place) ?? BESIDE) < BESIDE;
  const whole = singles.reduce((sum, { value }) => sum + Number(value), 0);
  let before = 0;
  return (
    <div ref={place} className={style.pie} data-narrow={isNarrow || undefined}>
      <svg viewBox="0 0 120 120" aria-hidden="true">
        {singles.map(({ value }, at) => {
          const share = Number(value) / whole;
          const offset = before;
          before += share;
          return (
            <circle
              // biome-ignore lint/suspicious/noArrayIndexKey: two may have one name, and none moves
              key={at}
              cx={60}
              cy={60}
              r={40}
              fill="none"
              stroke={colours[at]}
              strokeWidth={26}
              // Dash plus gap equal one turn, so a segment past the circle's start wraps around.
              strokeDasharray={`${share * ROUND} ${(1 - share) * ROUND}`}
              strokeDashoffset={(0.25 - offset) * ROUND}
            />
          );
        })}
      </svg>
      <Scrolled label={props.title} many={singles.length > FEW} className={style.parts}>
        {singles.map(({ name, text, value }, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: two may have one name, and none moves
          <div key={at} className={style.part}>
            <i className={style.dot} style={{ background: colours[at] }} />
            <span className={style.cut}>{name}</span>
            <b>{t("dashboards.part", { value: text, percent: Math.round((Number(value) / whole) * 100) })}</b>
          </div>
        ))}
      </Scrolled>
    </div>
  );
}

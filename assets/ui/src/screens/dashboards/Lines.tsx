/** Time series: one graph a unit, and below or beside them who is who. */
import { UnstyledButton } from "@mantine/core";
import { useMemo, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import chart from "../../parts/chart/Chart.module.css";
import { lineColours } from "../../parts/chart/colours";
import { Legend } from "../../parts/chart/Legend";
import { distinct, extent, highest, type Span } from "../../parts/chart/lines";
import { Plot } from "../../parts/chart/Plot";
import { inUnit } from "../../parts/chart/unit";
import { calculated, namedCalc } from "../../parts/dashboard/calc";
import { type Group, groupsOf, type LegendLook, legendOf, type PanelLine } from "../../parts/dashboard/lines";
import { useBoard } from "./board";
import { lookOf } from "./look";
import { useHeight, useWidth } from "./useInViewport";
import type { ViewProps } from "./view";
import style from "./views.module.css";

/** More lines are no picture. */
const MOST = 100;
const none: readonly Span[] = [];
/** Below this the axis alone fills it. */
const LEAST = 60;
/** A narrower place has no room for names beside the lines. */
const BESIDE = 400;

export default function Lines({ title, data, options }: ViewProps) {
  const { t } = useTranslation();
  const groups = useMemo(() => groupsOf(data.drawn), [data.drawn]);
  const legend = useMemo(() => legendOf(options), [options]);
  const count = groups.reduce((sum, { lines }) => sum + lines.length, 0);
  return (
    <>
      {groups.map((group) => (
        <OneGroup key={group.unit.key} {...{ title, group, legend }} from={data.from} to={data.to} />
      ))}
      {groups.some(({ lines }) => lines.length > MOST) ? (
        <p className={style.note}>{t("graphs.highest", { shown: MOST, count })}</p>
      ) : null}
    </>
  );
}

interface GroupProps {
  title: string;
  group: Group;
  legend: LegendLook;
  from: number;
  to: number;
}

function OneGroup({ title, group, legend, from, to }: GroupProps) {
  const { t, i18n } = useTranslation();
  const { zoom, scheme } = useBoard();
  const room = useRef<HTMLDivElement>(null);
  const height = useHeight(room);
  const whole = useRef<HTMLElement>(null);
  const width = useWidth(whole) ?? BESIDE;
  const isBeside = legend.isRight && width >= BESIDE;
  const lines = useMemo(() => highest(distinct(group.lines), MOST) as readonly PanelLine[], [group]);
  const colours = useMemo(() => lineColours(lines, scheme), [lines, scheme]);
  const [hidden, setHidden] = useState<ReadonlySet<string>>(new Set());
  const [said, setSaid] = useState("");
  const { unit } = group;
  const look = useMemo(() => lookOf(group, lines), [group, lines]);
  const toggle = (name: string) => {
    const next = new Set(hidden);
    if (!next.delete(name)) next.add(name);
    setHidden(next);
  };
  const summary = lines.slice(0, 4).flatMap((line) => {
    const found = extent(line);
    if (found === undefined) return [];
    const [last, low, high] = [found.last, found.min, found.max].map((value) => inUnit(value, unit));
    return [t("graphs.summary", { name: line.name, last, min: low, max: high })];
  });
  const drawn = { lines, colours, from, to, unit, look };
  return (
    <figure ref={whole} className={style.graph} data-beside={isBeside || undefined} aria-label={title}>
      <div ref={room} className={style.room}>
        {height === undefined ? null : (
          <Plot
            label={[title, ...summary, t("graphs.keys")].join(" ")}
            drawn={{ ...drawn, threshold: undefined, above: true, spans: none, language: i18n.language }}
            height={Math.max(height, LEAST)}
            sync="dashboard"
            hidden={hidden}
            zoom={zoom}
            moveThreshold={undefined}
            say={setSaid}
          />
        )}
      </div>
      {legend.isShown && lines.length > 0 ? (
        <div className={style.legend}>
          {legend.isTable ? (
            <Calcs {...{ lines, colours, hidden, toggle }} calcs={legend.calcs} />
          ) : (
            <Legend {...{ lines, colours, unit, hidden, toggle }} />
          )}
        </div>
      ) : null}
      <div className={style.said} aria-live="polite">
        {said}
      </div>
    </figure>
  );
}

interface CalcsProps {
  lines: readonly PanelLine[];
  colours: readonly string[];
  hidden: ReadonlySet<string>;
  toggle: (name: string) => void;
  calcs: readonly string[];
}

function Calcs({ lines, colours, hidden, toggle, calcs }: CalcsProps) {
  const { t } = useTranslation();
  const shown = calcs.length > 0 ? calcs : ["lastNotNull"];
  return (
    <table className={style.calcs} aria-label={t("graphs.legend")}>
      <thead>
        <tr>
          <th>{t("graphs.column.series")}</th>
          {shown.map((calc) => {
            const known = namedCalc(calc);
            return <th key={calc}>{known ? t(`dashboards.calc.${known}`) : calc}</th>;
          })}
        </tr>
      </thead>
      <tbody>
        {lines.map((line, at) => (
          <tr key={line.name}>
            <td>
              <UnstyledButton
                className={chart.entry}
                aria-pressed={!hidden.has(line.name)}
                title={line.name}
                onClick={() => toggle(line.name)}
              >
                <i style={{ background: colours[at] }} />
                <span className={chart.name}>{line.name}</span>
              </UnstyledButton>
            </td>
            {shown.map((calc) => {
              const value = calculated(
                line.values.map(([, value]) => value),
                calc,
              );
              return <td key={calc}>{typeof value === "number" ? line.config.write(value) : "–"}</td>;
            })}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

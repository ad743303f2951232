/** Time series: one graph with an axis for each unit, and its legend below or beside it. */
import { UnstyledButton } from "@mantine/core";
import { useMemo, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import chart from "../../parts/chart/Chart.module.css";
import { lineColours } from "../../parts/chart/colours";
import { Legend } from "../../parts/chart/Legend";
import { distinct, extent, highest, type Span } from "../../parts/chart/lines";
import { Plot } from "../../parts/chart/Plot";
import { inUnit, type Unit } from "../../parts/chart/unit";
import { calculated, namedCalc } from "../../parts/dashboard/calc";
import { isHiddenFrom } from "../../parts/dashboard/config";
import { graphOf, legendOf, listedOf, type PanelLine } from "../../parts/dashboard/lines";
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
/** Below this an axis has fewer than five marks. */
const LOW = 200;
/** A narrower place has no room for names beside the lines. */
const BESIDE = 400;

export default function Lines({ title, data: { drawn: sheets, from, to }, options }: ViewProps) {
  const { t, i18n } = useTranslation();
  const { zoom, scheme } = useBoard();
  const graph = useMemo(() => graphOf(sheets), [sheets]);
  const legend = useMemo(() => legendOf(options), [options]);
  const room = useRef<HTMLDivElement>(null);
  const height = useHeight(room);
  const whole = useRef<HTMLElement>(null);
  const width = useWidth(whole) ?? BESIDE;
  const isBeside = legend.isRight && width >= BESIDE;
  const lines = useMemo(() => highest(distinct(graph.lines), MOST) as readonly PanelLine[], [graph]);
  const colours = useMemo(() => lineColours(lines, scheme), [lines, scheme]);
  const [toggled, setToggled] = useState<ReadonlySet<string>>(new Set());
  const hidden = useMemo(
    () =>
      new Set(
        lines.flatMap(({ name, config }) =>
          isHiddenFrom("viz", config) === toggled.has(name) ? [] : [name],
        ),
      ),
    [lines, toggled],
  );
  const [announcement, setAnnouncement] = useState("");
  const isLow = (height ?? LOW) < LOW;
  const appearance = useMemo(() => lookOf(graph.axes, lines, isLow), [graph, lines, isLow]);
  const toggle = (name: string) => {
    const next = new Set(toggled);
    if (!next.delete(name)) next.add(name);
    setToggled(next);
  };
  const unit: Unit = graph.axes[0]?.unit ?? "number";
  const entries = useMemo(() => listedOf(lines, legend), [lines, legend]);
  const listed = {
    lines: entries,
    colours: entries.map((line) => colours[lines.indexOf(line)] ?? ""),
    hidden,
    toggle,
  };
  const summary = lines.slice(0, 4).flatMap((line) => {
    const found = extent(line);
    if (found === undefined) return [];
    const [last, low, high] = [found.last, found.min, found.max].map((value) =>
      inUnit(value, line.unit ?? unit),
    );
    return [t("graphs.summary", { name: line.name, last, min: low, max: high })];
  });
  const drawn = { lines, colours, from, to, unit, look: appearance };
  return (
    <>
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
              say={setAnnouncement}
            />
          )}
        </div>
        {legend.isShown && listed.lines.length > 0 ? (
          <div className={style.legend}>
            {legend.isTable ? <Calcs {...listed} calcs={legend.calcs} /> : <Legend {...listed} unit={unit} />}
          </div>
        ) : null}
        <div className={style.said} aria-live="polite">
          {announcement}
        </div>
      </figure>
      {graph.lines.length > MOST ? (
        <p className={style.note}>{t("graphs.highest", { shown: MOST, count: graph.lines.length })}</p>
      ) : null}
    </>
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

/**
 * Time series, with an optional threshold and spans. uPlot draws on a canvas, so for accessibility the figure has a
 * text summary, keys move the cursor and zoom, and a table shows the same data.
 */
import { ActionIcon, Tooltip, useComputedColorScheme } from "@mantine/core";
import { IconChartLine, IconExternalLink, IconTable } from "@tabler/icons-react";
import { lazy, type ReactNode, Suspense, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { shortSpan } from "../time";
import style from "./Chart.module.css";
import { lineColours } from "./colours";
import { Legend } from "./Legend";
import { extent, type Line, type Span } from "./lines";
import { Plot } from "./Plot";
import { inUnit, type Unit } from "./unit";

export interface ChartProps {
  title: string;
  lines: readonly Line[];
  /** Seconds since the epoch. */
  from: number;
  to: number;
  unit?: Unit;
  threshold?: number | undefined;
  /** Which side of it is bad. */
  above?: boolean;
  spans?: readonly Span[];
  height?: number;
  /** Charts with the same key move their cursors together. */
  sync?: string;
  /** The threshold line was dragged. */
  moveThreshold?: ((value: number) => void) | undefined;
  /** Called when the user zooms, by dragging or with `+` and `-`. */
  zoom?: ((from: number, to: number) => void) | undefined;
  /** Address of the same graph in Grafana. */
  inGrafana?: string | undefined;
  /** A further button in its head. */
  action?: ReactNode;
}

const Values = lazy(async () => ({ default: (await import("./Values")).Values }));
const none: readonly Span[] = [];

export default function Chart(props: ChartProps) {
  const {
    title,
    lines,
    from,
    to,
    unit = "number",
    threshold,
    above = true,
    spans = none,
    height = 260,
  } = props;
  const { sync, moveThreshold, zoom, inGrafana } = props;
  const { t, i18n } = useTranslation();
  const scheme = useComputedColorScheme("light");
  const colours = useMemo(() => lineColours(lines, scheme), [lines, scheme]);
  const [hidden, setHidden] = useState<ReadonlySet<string>>(new Set());
  const [asTable, setAsTable] = useState(false);
  const [announcement, setAnnouncement] = useState("");
  const toggle = (name: string) => {
    const next = new Set(hidden);
    if (!next.delete(name)) next.add(name);
    setHidden(next);
  };
  const change = t(asTable ? "graphs.as_graph" : "graphs.as_table");

  return (
    <figure className={style.figure} aria-label={title}>
      <figcaption className={style.head}>
        <span className={style.title}>{title}</span>
        {props.action}
        {inGrafana ? (
          <Tooltip label={t("graphs.in_grafana")}>
            <ActionIcon
              component="a"
              href={inGrafana}
              target="_blank"
              rel="noreferrer"
              variant="subtle"
              color="gray"
              aria-label={t("graphs.in_grafana")}
            >
              <IconExternalLink size={17} aria-hidden />
            </ActionIcon>
          </Tooltip>
        ) : null}
        <Tooltip label={change}>
          <ActionIcon variant="subtle" color="gray" aria-label={change} onClick={() => setAsTable(!asTable)}>
            {asTable ? <IconChartLine size={17} aria-hidden /> : <IconTable size={17} aria-hidden />}
          </ActionIcon>
        </Tooltip>
      </figcaption>
      {asTable ? (
        <Suspense>
          <Values title={title} lines={lines} unit={unit} />
        </Suspense>
      ) : (
        <>
          <Plot
            label={summary()}
            drawn={{ lines, colours, from, to, unit, threshold, above, spans, language: i18n.language }}
            {...{ height, sync, hidden, zoom, moveThreshold }}
            say={setAnnouncement}
          />
          <Legend lines={lines} colours={colours} unit={unit} hidden={hidden} toggle={toggle} />
        </>
      )}
      <div className={style.said} aria-live="polite">
        {announcement}
      </div>
    </figure>
  );

  /** A summary for screen readers. */
  function summary(): string {
    const first = lines.slice(0, 4).flatMap((line) => {
      const found = extent(line);
      if (found === undefined) return [];
      const [last, min, max] = [found.last, found.min, found.max].map((value) => inUnit(value, unit));
      return [t("graphs.summary", { name: line.name, last, min, max })];
    });
    const limit = threshold === undefined ? [] : [t("graphs.threshold", { value: inUnit(threshold, unit) })];
    const fired = spans.slice(-4).map(({ from_s, to_s }) => {
      const span = shortSpan({ from: from_s, to: Math.max(to_s ?? to, from_s) }, i18n.language);
      return t("graphs.fired", { span });
    });
    return [title, ...first, ...limit, ...fired, t("graphs.keys")].join(" ");
  }
}

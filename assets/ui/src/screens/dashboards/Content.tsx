/** What a panel shows, by its type. */
import { Tooltip, UnstyledButton } from "@mantine/core";
import {
  IconAlertTriangle,
  IconChartLine,
  IconExternalLink,
  IconInfoCircleFilled,
  IconListSearch,
  IconTable,
} from "@tabler/icons-react";
import { Link } from "@tanstack/react-router";
import { type ReactNode, useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { type Chosens, inText } from "../../parts/dashboard/interpolate";
import { type Fields, text } from "../../parts/dashboard/json";
import { wordsOf } from "../../parts/dashboard/markup";
import { type Panel, panelOf } from "../../parts/dashboard/panel";
import { useGrafanaLink } from "../../parts/graphs/useGrafanaLink";
import { Loading } from "../../parts/Loading";
import { useProblemText } from "../../parts/problemText";
import style from "./Board.module.css";
import { useBoard } from "./board";
import { Grid } from "./Grid";
import { Heat } from "./Heat";
import { lazyPart, useLazyPart } from "./lazyParts";
import { PanelErrorBoundary } from "./PanelErrorBoundary";
import { TextPanel } from "./TextPanel";
import { Tracks } from "./Tracks";
import { UnsupportedPanel } from "./UnsupportedPanel";
import { type PanelData, usePanelData } from "./usePanelData";
import { Bars, Dials, Pie, Stats } from "./Values";
import type { ViewProps } from "./view";

// Nearly every dashboard has graphs, so this loads in parallel with their data.
const lines = lazyPart(() => import("./Lines"));

interface ContentProps {
  raw: Fields;
  title: string;
  /** The title as a heading. */
  head: ReactNode;
  chosens: Chosens;
  /** It is in sight, or nearly. */
  isNear: boolean;
  tools: ReactNode;
}

export default function Content({ raw, title, head, chosens, isNear, tools }: ContentProps) {
  const { plugins } = useBoard();
  const panel = useMemo(() => panelOf(raw, plugins), [raw, plugins]);
  const about = wordsOf(inText(panel.description, chosens));
  const named = (
    <>
      {head}
      {about ? <About title={title} text={about} /> : null}
    </>
  );
  if (panel.drawing !== undefined && panel.drawing !== "text")
    return <Measured {...{ panel, title, chosens, isNear, tools }} head={named} />;
  return (
    <>
      <div className={style.head}>
        {named}
        <span className={style.tools}>{tools}</span>
      </div>
      <div className={style.body}>
        <PanelErrorBoundary of={panel}>
          {panel.drawing === "text" ? (
            <TextPanel title={title} options={panel.options} chosens={chosens} />
          ) : (
            <UnsupportedPanel panel={panel} raw={raw} title={title} />
          )}
        </PanelErrorBoundary>
      </div>
    </>
  );
}

function About({ title, text }: { title: string; text: string }) {
  const { t } = useTranslation();
  return (
    <Tooltip multiline maw={360} label={text}>
      <UnstyledButton className={style.tool} aria-label={t("dashboards.about", { title })}>
        <IconInfoCircleFilled size={15} aria-hidden />
      </UnstyledButton>
    </Tooltip>
  );
}

/** A panel that shows Prometheus data. */
function Measured({
  panel,
  title,
  head,
  chosens,
  isNear,
  tools,
}: Omit<ContentProps, "raw"> & { panel: Panel }) {
  const { t } = useTranslation();
  const { time, isWall } = useBoard();
  const data = usePanelData(panel, chosens, isNear);
  const [asTable, setAsTable] = useState(false);
  const inGrafana = useGrafanaLink(data.exprs, time, data.region);
  const change = t(asTable ? "graphs.as_graph" : "graphs.as_table");
  const isTable = panel.drawing === "table";
  const ignored =
    panel.ignored.length > 0 ? t("dashboards.ignored", { names: panel.ignored.join(", ") }) : undefined;
  return (
    <>
      <div className={style.head}>
        {head}
        {ignored ? <Warning text={ignored} /> : null}
        {data.warnings.length > 0 ? <Warning text={data.warnings.join(" ")} /> : null}
        {data.missing.length > 0 ? <Missing nodes={data.missing} /> : null}
        <span className={`${style.tools} ${tools ? "" : style.quiet}`}>
          {tools}
          {tools || isWall ? null : (
            <>
              {isTable ? null : (
                <UnstyledButton
                  className={style.tool}
                  aria-label={change}
                  title={change}
                  onClick={() => setAsTable(!asTable)}
                >
                  {asTable ? <IconChartLine size={15} aria-hidden /> : <IconTable size={15} aria-hidden />}
                </UnstyledButton>
              )}
              <Link
                className={style.tool}
                to="/explore"
                search={{ e: [...data.exprs], region: data.region, ...time }}
                aria-label={t("graphs.explore")}
                title={t("graphs.explore")}
              >
                <IconListSearch size={15} aria-hidden />
              </Link>
              {inGrafana ? (
                <a
                  className={style.tool}
                  href={inGrafana}
                  target="_blank"
                  rel="noreferrer"
                  aria-label={t("graphs.in_grafana")}
                  title={t("graphs.in_grafana")}
                >
                  <IconExternalLink size={15} aria-hidden />
                </a>
              ) : null}
            </>
          )}
        </span>
      </div>
      <div className={style.body} data-busy={data.isBusy || undefined} aria-busy={data.isBusy || undefined}>
        <PanelErrorBoundary key={asTable ? "table" : "graph"} of={data.drawn}>
          {data.error ? <Refused error={data.error} retry={data.retry} /> : null}
          <Shown {...{ panel, title, data, isNear }} isTable={isTable || asTable} />
        </PanelErrorBoundary>
      </div>
      {ignored ? <p className={style.ignored}>{ignored}</p> : null}
    </>
  );
}

/** In the heading, since a line below the panel may be cut, and a low panel has none. */
function Warning({ text }: { text: string }) {
  return (
    <Tooltip multiline maw={360} label={text}>
      <UnstyledButton className={style.tool} aria-label={text}>
        <IconAlertTriangle className={style.missing} size={15} aria-hidden />
      </UnstyledButton>
    </Tooltip>
  );
}

function Missing({ nodes }: { nodes: readonly string[] }) {
  const { t } = useTranslation();
  const text = t("graphs.missing", { nodes: nodes.join(", ") });
  return (
    <span className={style.missing} role="img" aria-label={text} title={text}>
      <IconAlertTriangle size={15} aria-hidden />
    </span>
  );
}

interface ShownProps {
  panel: Panel;
  title: string;
  data: PanelData;
  isNear: boolean;
  isTable: boolean;
}

function Shown({ panel, title, data, isNear, isTable }: ShownProps) {
  const { t } = useTranslation();
  const { drawn, from, to, error } = data;
  // An off-screen panel needs no loading indicator.
  if (drawn === undefined) return isNear && !error ? <Loading rows={2} /> : null;
  const isEmpty = drawn.sheets.every((sheet) =>
    sheet.every(({ field }) => field.type === "time" || field.values.every((value) => value === null)),
  );
  if (isEmpty)
    return error ? null : (
      <p className={style.nothing} data-empty>
        {text(panel.defaults.noValue) ?? t("dashboards.nothing")}
      </p>
    );
  const view: ViewProps = { title, data: { drawn, from, to }, options: panel.options };
  return isTable ? <Grid {...view} /> : drawnAs(panel, view);
}

function drawnAs({ drawing }: Panel, view: ViewProps): ReactNode {
  switch (drawing) {
    case "stat":
      return <Stats {...view} />;
    case "gauge":
      return <Dials {...view} />;
    case "bargauge":
    case "bars":
      return <Bars {...view} />;
    case "pie":
      return <Pie {...view} />;
    case "timeline":
      return <Tracks {...view} />;
    case "heatmap":
      return <Heat {...view} />;
    default:
      return <OverTime {...view} />;
  }
}

function OverTime(view: ViewProps) {
  const Lines = useLazyPart(lines)?.default;
  return Lines ? <Lines {...view} /> : <Loading rows={2} />;
}

function Refused({ error, retry }: { error: unknown; retry: () => void }) {
  const { t } = useTranslation();
  const text = useProblemText(error);
  return (
    <p className={style.problem} role="alert">
      {text}
      <UnstyledButton fz={13} td="underline" onClick={retry}>
        {t("action.retry")}
      </UnstyledButton>
    </p>
  );
}

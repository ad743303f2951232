/** A chart with its notices: omitted lines, no data, a missing replica. */
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import Chart, { type ChartProps } from "../chart/Chart";
import { distinct, highest } from "../chart/lines";
import style from "./Graphs.module.css";

interface DrawingProps extends ChartProps {
  /** The line limit; the highest lines are kept. */
  most: number;
  /** Nodes whose Prometheus did not answer. */
  missing: readonly string[];
}

export function Drawing({ lines, most, missing, ...chart }: DrawingProps) {
  const { t } = useTranslation();
  const shown = useMemo(() => highest(distinct(lines), most), [lines, most]);
  return (
    <>
      <Chart lines={shown} {...chart} />
      {lines.length > most ? (
        <p className={style.note}>{t("graphs.highest", { shown: most, count: lines.length })}</p>
      ) : null}
      {lines.length === 0 ? <p className={style.note}>{t("graphs.nothing")}</p> : null}
      {missing.length > 0 ? (
        <p className={style.note}>{t("graphs.missing", { nodes: missing.join(", ") })}</p>
      ) : null}
    </>
  );
}

/** Every series of an expression with its labels and its value at one instant. */
import { useQuery } from "@tanstack/react-query";
import { useMemo, useState } from "react";
import { useTranslation } from "react-i18next";
import { type Sample, valuesAt } from "../../api/values";
import { intervalOf, type TimeSearch } from "../../app/timeRange";
import type { Unit } from "../../parts/chart/unit";
import { inUnit } from "../../parts/chart/unit";
import { distinguishingLabels } from "../../parts/distinguishingLabels";
import { unitOfExpr } from "../../parts/graphs/exprUnit";
import { RegionWarnings } from "../../parts/graphs/RegionWarnings";
import { LabelChips } from "../../parts/Labels";
import { Loading } from "../../parts/Loading";
import { Pager } from "../../parts/Pager";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import { absolute } from "../../parts/time";
import style from "./Explore.module.css";

interface ValueTableProps {
  expr: string;
  time: TimeSearch;
  region: string | undefined;
  name: string;
}

const SIZE = 50;
/** For a range vector, the number of newest values shown. */
const VALUES = 10;

export function ValueTable({ expr, time, region, name }: ValueTableProps) {
  const { t, i18n } = useTranslation();
  const query = useQuery(valuesAt(expr, time, region));
  const [page, setPage] = useState(1);
  const samples = useMemo(() => query.data?.samples ?? [], [query.data]);
  const apart = useMemo(() => distinguishingLabels(samples.map(({ labels }) => labels)), [samples]);
  const pages = Math.max(1, Math.ceil(samples.length / SIZE));
  const shown = Math.min(page, pages);
  if (query.data === undefined) {
    return query.error ? (
      <Stale query={query} title={t("graphs.failed", { title: name })} />
    ) : (
      <Loading rows={4} />
    );
  }
  // Common labels are shown once, and the queried metric's name not at all.
  const common = samples.length > 1 ? without(samples[0], ["__name__", ...apart]) : {};
  const { missing } = query.data;
  return (
    <>
      <Stale query={query} title={t("graphs.failed", { title: name })} />
      <RegionWarnings region={region} gaps={query.data} />
      <p className={style.note}>
        {t("explore.values", { count: samples.length })}
        {time.to === undefined ? null : `, ${absolute(intervalOf(time, 0).to * 1000, i18n.language)}`}
        {Object.keys(common).length > 0 ? (
          <>
            {` · ${t("explore.common")} `}
            <LabelChips labels={common} most={12} />
          </>
        ) : null}
      </p>
      {samples.length === 0 ? null : (
        <Table
          label={name}
          busy={query.isPlaceholderData}
          head={
            <tr>
              <th>{t("graphs.column.series")}</th>
              <th data-number className={style.value}>
                {t("graphs.value")}
              </th>
            </tr>
          }
        >
          {samples.slice((shown - 1) * SIZE, shown * SIZE).map((sample) => (
            <Line
              key={JSON.stringify(sample.labels)}
              sample={sample}
              apart={apart}
              common={Object.keys(common)}
              named={samples.length === 1 || apart.includes("__name__")}
              unit={unitOfExpr(expr)}
            />
          ))}
        </Table>
      )}
      <Pager page={shown} size={SIZE} total={samples.length} go={setPage} />
      {missing.length > 0 ? (
        <p className={style.note}>{t("graphs.missing", { nodes: missing.join(", ") })}</p>
      ) : null}
    </>
  );
}

function without(sample: Sample | undefined, names: readonly string[]): Record<string, string> {
  const pairs = Object.entries(sample?.labels ?? {});
  return Object.fromEntries(pairs.filter(([name]) => !names.includes(name)));
}

interface LineProps {
  sample: Sample;
  apart: readonly string[];
  common: readonly string[];
  /** The metric name helps to tell this series from the others. */
  named: boolean;
  unit: Unit;
}

function Line({ sample: { labels, values }, apart, common, named, unit }: LineProps) {
  const { __name__: metric } = labels;
  return (
    <tr>
      <td>
        {metric && named ? <code className={style.metric}>{metric}</code> : null}{" "}
        <LabelChips labels={labels} without={["__name__", ...common]} first={apart} most={12} />
      </td>
      <td data-number className={style.value}>
        {values.slice(-VALUES).map((value, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: a value is its place
          <div key={at}>
            {value}
            {unit === "number" || !Number.isFinite(Number(value)) ? null : (
              <span className={style.unit}>{inUnit(Number(value), unit)}</span>
            )}
          </div>
        ))}
      </td>
    </tr>
  );
}

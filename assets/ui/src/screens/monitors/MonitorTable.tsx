/** The rows of monitors, one line each; only those in sight exist. */

import { useMediaQuery } from "@mantine/hooks";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import type { Monitor, monitors } from "../../api/monitors";
import { MonitorChip } from "../../parts/Chip";
import { LongTable } from "../../parts/LongTable";
import { ProjectTitle } from "../../parts/ProjectTitle";
import cells from "../../parts/Table.module.css";
import { percent } from "../projects/words";
import { DayBar } from "./DayBar";
import { FailedShare } from "./FailedShare";
import style from "./Monitors.module.css";
import { Notifies } from "./Notifies";
import { reasonOf } from "./reasonOf";
import { type Sorting, sortable } from "./sorting";
import { typeIcons } from "./typeIcons";
import { Usage } from "./Usage";
import type { MonitorSelection } from "./useMonitorSelection";

interface MonitorTableProps {
  page: (offset: number) => ReturnType<typeof monitors>;
  size: number;
  total: number;
  busy: boolean;
  selection?: MonitorSelection | undefined;
  sorting?: Sorting;
}

export function MonitorTable({ page, size, total, busy, selection, sorting }: MonitorTableProps) {
  const { t } = useTranslation();
  const isNarrow = useMediaQuery("(max-width: 60em)");
  return (
    <LongTable
      label={t("nav.monitors")}
      page={page}
      size={size}
      total={total}
      busy={busy}
      height={37}
      keyOf={(monitor: Monitor) => monitor.id}
      rowClass={() => style.row}
      columns={[
        ...(selection
          ? [{ key: "select", head: <SelectAll selection={selection} total={total} />, width: "44px" }]
          : []),
        { key: "state", head: t("alerts.column.state"), width: "142px", wide: true },
        { key: "name", head: t("form.name"), width: "auto" },
        { key: "project", head: t("dimension.project"), width: "10%", wide: true },
        { key: "notifies", head: t("monitors.notifies"), width: "13%", wide: true },
        { key: "usage", head: t("monitors.activity"), width: "264px", wide: true },
        { key: "uptime", head: t("monitors.day_short"), width: "92px", wide: true, number: true },
      ].map((column) => (sorting ? sortable(t, column, sorting) : column))}
      row={(monitor) => <Cells monitor={monitor} selection={selection} isNarrow={isNarrow} />}
    />
  );
}

function SelectAll({ selection, total }: { selection: MonitorSelection; total: number }) {
  const { t } = useTranslation();
  const count = selection.monitors.length;
  return (
    <label>
      <span className={cells.unseen}>{t("monitors.select_all")}</span>
      <input
        type="checkbox"
        className={cells.check}
        checked={selection.isSelecting || count >= total}
        ref={(input) => {
          if (input) input.indeterminate = count > 0 && count < total;
        }}
        onChange={count >= total ? selection.clear : selection.selectAll}
      />
    </label>
  );
}

interface CellsProps {
  monitor: Monitor;
  selection: MonitorSelection | undefined;
  /** The state has no column of its own. */
  isNarrow: boolean;
}

function Cells({ monitor, selection, isNarrow }: CellsProps) {
  const { t, i18n } = useTranslation();
  const { id, title: name, state, type, availability, usage, n_behind } = monitor;
  const reason = reasonOf(monitor);
  const Icon = typeIcons[type];
  return (
    <>
      {selection ? (
        <td>
          <input
            type="checkbox"
            className={cells.check}
            aria-label={t("alerts.select", { name })}
            checked={selection.has(id)}
            onChange={() => selection.toggle(monitor)}
          />
        </td>
      ) : null}
      <td data-wide>
        <MonitorChip state={state} />
      </td>
      <td>
        <div className={style.name}>
          <Icon size={16} stroke={1.75} role="img" aria-label={t(`monitor.type.${type}`)} />
          <Link to="/monitors/$id" params={{ id }} search={{}} className={cells.link} title={monitor.address}>
            {name}
          </Link>
          {isNarrow ? (
            <span className={style.narrowState}>
              <MonitorChip state={state} />
            </span>
          ) : null}
        </div>
        {state === "up" || state === "paused" ? null : (
          <span className={style.reason} title={reason}>
            {reason}
          </span>
        )}
        {n_behind > 0 ? (
          <Link to="/monitors" search={{ behind: id }} className={style.behind}>
            {t("monitor.n_behind", { count: n_behind })}
          </Link>
        ) : null}
      </td>
      <td data-wide data-quiet data-nowrap>
        <ProjectTitle name={monitor.project} />
      </td>
      <td data-wide data-quiet data-nowrap>
        <Notifies monitor={monitor} />
      </td>
      <td data-wide>
        {usage?.memory != null || usage?.cpu != null ? (
          <Usage usage={usage} />
        ) : (
          <div className={style.activity}>
            <DayBar monitor={monitor} />
            {monitor.failed_share == null ? null : <FailedShare share={monitor.failed_share} />}
          </div>
        )}
      </td>
      <td data-wide data-number data-nowrap>
        {availability == null ? "–" : percent(availability, i18n.language)}
      </td>
    </>
  );
}

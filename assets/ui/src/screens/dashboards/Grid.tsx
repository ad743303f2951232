/** A table of a panel; of any other panel the same as rows. */
import { useMemo } from "react";
import { useTranslation } from "react-i18next";
import { type Cell, type Cells, tablesOf } from "../../parts/dashboard/cells";
import { inked, inkOn, type Scheme } from "../../parts/dashboard/colour";
import { safeLink } from "../../parts/safeLink";
import { Table } from "../../parts/Table";
import { useBoard } from "./board";
import type { ViewProps } from "./view";
import style from "./views.module.css";

export function Grid({ title, data, options }: ViewProps) {
  const { t } = useTranslation();
  const tables = useMemo(
    () =>
      tablesOf(data.drawn, { series: t("graphs.column.series"), value: t("graphs.column.last") }, options),
    [data.drawn, options, t],
  );
  return (
    <div className={style.table}>
      {tables.map((cells, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: a table is its place
        <OneTable key={at} title={at === 0 ? title : `${title} (${at + 1})`} {...cells} />
      ))}
    </div>
  );
}

function OneTable({ title, head, rows, total }: Cells & { title: string }) {
  const { t } = useTranslation();
  const { scheme } = useBoard();
  return (
    <>
      <Table
        label={title}
        head={
          <tr>
            {head.map(({ title, isNumber }, at) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: a column is its place
              <th key={at} data-number={isNumber || undefined}>
                {title}
              </th>
            ))}
          </tr>
        }
      >
        {rows.map((row, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: a row is its place
          <tr key={at}>
            {row.map((cell, column) => (
              <td
                // biome-ignore lint/suspicious/noArrayIndexKey: a column is its place
                key={column}
                data-number={head[column]?.isNumber || undefined}
                style={lookOf(cell, scheme)}
              >
                {cell.share === undefined ? null : (
                  <span className={style.rail}>
                    <i
                      style={{ width: `${cell.share * 100}%`, background: cell.colour ?? "var(--wk-accent)" }}
                    />
                  </span>
                )}
                <LinkedText text={cell.text} />
              </td>
            ))}
          </tr>
        ))}
      </Table>
      {total > rows.length ? (
        <p className={style.note}>{t("list.more", { shown: rows.length, total })}</p>
      ) : null}
    </>
  );
}

function lookOf({ look, colour }: Cell, scheme: Scheme) {
  if (colour === undefined || look === "plain" || look === "gauge") return undefined;
  return look === "text" ? { color: inked(colour, scheme) } : { background: colour, color: inkOn(colour) };
}

/** An address can be followed. */
function LinkedText({ text }: { text: string }) {
  const href = /^https?:/.test(text) ? safeLink(text) : undefined;
  if (href === undefined) return text;
  return (
    <a href={href} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}

/** A panel that cannot be drawn: shows the reason and its queries. */
import { useTranslation } from "react-i18next";
import { type Fields, fields, items, text } from "../../parts/dashboard/json";
import type { Panel } from "../../parts/dashboard/panel";
import { Table } from "../../parts/Table";
import { useUnsupportedReason } from "./useUnsupportedReason";
import style from "./views.module.css";

export function UnsupportedPanel({ panel, raw, title }: { panel: Panel; raw: Fields; title: string }) {
  const { t } = useTranslation();
  const queries = items(raw.targets).map((target, at) => ({
    name: text(target.refId) ?? String(at + 1),
    asks: saidOf(target),
  }));
  const why = useUnsupportedReason();
  return (
    <div className={style.table}>
      <p className={style.note}>{why(panel.hindrance ?? { why: "type", name: panel.type })}</p>
      {queries.length === 0 ? null : (
        <Table
          label={title || panel.type}
          head={
            <tr>
              <th>{t("dashboards.query_name")}</th>
              <th>{t("dashboards.asks")}</th>
            </tr>
          }
        >
          {queries.map(({ name, asks }, at) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: a query is its place
            <tr key={at}>
              <td>{name}</td>
              <td>
                <code>{asks}</code>
              </td>
            </tr>
          ))}
        </Table>
      )}
    </div>
  );
}

/** The query's text in its data source's language, if known. */
function saidOf(target: Fields): string {
  const { datasource: _, refId: __, ...rest } = target;
  const candidates = [target.expr, target.rawSql, target.query, target.target, fields(target.query).query];
  return candidates.map(text).find(Boolean) ?? JSON.stringify(rest);
}

/** The thresholds that give some monitors another number than the rule's, or switch it off. */
import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { objects } from "../../api/objects";
import { Card } from "../../parts/Card";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";
import { splitGuarded } from "../../parts/threshold";

export function RuleExceptions({ alert, expr, project }: { alert: string; expr: string; project: string }) {
  const { t } = useTranslation();
  const all = useQuery(objects("threshold")).data?.items ?? [];
  const own = all.filter(
    ({ spec }) => spec.alert === alert && (!project || (spec.project ?? project) === project),
  );
  if (own.length === 0) return null;
  const head = (
    <tr>
      <th>{t("nav.monitors")}</th>
      <th>{t("rules.exceptions.condition")}</th>
    </tr>
  );
  return (
    <Card title={t("rules.exceptions.title")} note={t("rules.exceptions.note")} flush>
      <Table label={t("rules.exceptions.title")} head={head}>
        {own.map(({ name, spec: { title = "", monitors = [], matchers = [], value, project } }) => {
          const text =
            title.replace(`${alert}: `, "") || monitors.join(", ") || project || t("rules.exceptions.all");
          const [id = ""] = monitors;
          return (
            <tr key={name}>
              <td data-break>
                {monitors.length === 1 && /^(host|target|exporter|job):/.test(id) ? (
                  <Link to="/monitors/$id" params={{ id }} search={{}} className={cells.link}>
                    {text}
                  </Link>
                ) : (
                  text
                )}
                <span className={cells.sub}>{matchers.join(", ")}</span>
              </td>
              <td data-nowrap>
                {value == null ? t("rules.exceptions.never") : `${splitGuarded(expr)?.op ?? ""} ${value}`}
              </td>
            </tr>
          );
        })}
      </Table>
    </Card>
  );
}

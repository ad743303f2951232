/** The rules that fired most often within a week. */
import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { observedRules } from "../../api/rules";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import cells from "../../parts/Table.module.css";
import style from "./Home.module.css";

export function NoisyRules() {
  const { t } = useTranslation();
  const query = observedRules(useScope(), { kind: "alerting", sort: "-fired_7d", limit: 5 });
  const { data } = useQuery({ ...query, refetchInterval: 60_000 });
  const rules = data?.items.filter(({ fired_7d }) => fired_7d > 0) ?? [];
  if (rules.length === 0) return null;
  return (
    <Card title={t("projects.home.rules")} note={t("projects.home.rules_note")}>
      <ul className={style.disks}>
        {rules.map(({ group, index, rule, fired_7d }) => (
          <li key={`${group} ${index}`}>
            <Link
              to="/rules/$group/$rule"
              params={{ group, rule: String(index) }}
              className={`${style.what} ${cells.link}`}
            >
              {rule}
            </Link>
            <span className={style.when}>{fired_7d}</span>
          </li>
        ))}
      </ul>
    </Card>
  );
}

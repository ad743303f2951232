/** The present state of every department and project, and what nobody takes care of. The past is in the report. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { ALL_PROJECTS, overview } from "../../api/overview";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { Loading } from "../../parts/Loading";
import { Stale } from "../../parts/Stale";
import { Freshness } from "../projects/Freshness";
import { Departments } from "./Departments";
import style from "./Home.module.css";
import { Neglected } from "./Neglected";
import { isNeglected } from "./neglect";

export function Manager() {
  const { t } = useTranslation();
  const query = useQuery(overview(useScope(), { limit: ALL_PROJECTS }));
  const data = query.data;
  if (data === undefined) {
    return query.error ? (
      <Stale query={query} title={t("projects.failed")} />
    ) : (
      <Card>
        <Loading rows={8} />
      </Card>
    );
  }
  return (
    <>
      <Stale query={query} title={t("projects.failed")} />
      <div className={style.report}>
        {isNeglected(data) ? <Neglected data={data} /> : null}
        <Departments data={data} />
        {isNeglected(data) ? null : <Neglected data={data} />}
      </div>
      <span className={style.asOf}>
        <Freshness data={data} />
      </span>
    </>
  );
}

/** For who answers for it: every department and project, and what nobody takes care of. */
import { Button, Group } from "@mantine/core";
import { IconDownload, IconPrinter } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { ALL_PROJECTS, overview, weekAvailability } from "../../api/overview";
import { texts } from "../../app/i18n";
import { useMayEverywhere } from "../../app/session";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { download } from "../../parts/download";
import { Loading } from "../../parts/Loading";
import { Stale } from "../../parts/Stale";
import { Freshness } from "../projects/Freshness";
import { Departments } from "./Departments";
import style from "./Home.module.css";
import { Neglected } from "./Neglected";
import { isNeglected } from "./neglect";
import { reportOf } from "./report";

const Week = lazy(async () => ({ default: (await import("./Week")).Week }));
const DailySummary = lazy(async () => {
  const [module] = await Promise.all([import("../first/DailySummary"), texts("first")]);
  return { default: module.DailySummary };
});

export function Manager() {
  const { t } = useTranslation();
  const admin = useMayEverywhere("admin");
  const [asked, setAsked] = useState(false);
  const scope = useScope();
  const query = useQuery(overview(scope, { limit: ALL_PROJECTS }));
  const week = useQuery(weekAvailability(scope));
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
  const save = () => {
    const today = new Date().toISOString().slice(0, 10);
    download(`watchkeep-${today}.csv`, reportOf(t, data.items), "text/csv;charset=utf-8");
  };
  return (
    <>
      <Stale query={query} title={t("projects.failed")} />
      <Group justify="space-between">
        <span className={style.asOf}>
          <Freshness data={data} />
        </span>
        <Group gap="xs" className={style.unprinted}>
          <Button
            variant="default"
            size="xs"
            leftSection={<IconDownload size={15} aria-hidden />}
            onClick={save}
          >
            {t("projects.home.csv")}
          </Button>
          <Button
            variant="default"
            size="xs"
            leftSection={<IconPrinter size={15} aria-hidden />}
            onClick={() => window.print()}
          >
            {t("projects.home.print")}
          </Button>
          {admin ? (
            <Button variant="default" size="xs" onClick={() => setAsked(true)}>
              {t("projects.home.daily")}
            </Button>
          ) : null}
        </Group>
      </Group>
      {asked ? (
        <Suspense>
          <DailySummary close={() => setAsked(false)} />
        </Suspense>
      ) : null}
      <div className={style.report}>
        {/* What waits for somebody comes first, where it stands above. */}
        {isNeglected(data) ? <Neglected data={data} /> : null}
        <Departments data={data} availability={week.data?.items ?? []} />
        <Suspense>
          <Week />
        </Suspense>
        {isNeglected(data) ? null : <Neglected data={data} />}
      </div>
    </>
  );
}

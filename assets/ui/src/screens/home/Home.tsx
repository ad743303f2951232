/** The first page, as the account's role has it or as the account chose. */
import { Anchor } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { call } from "../../api/http";
import { monitors } from "../../api/monitors";
import { alerts } from "../../api/queries";
import type { HomeView } from "../../api/types";
import { useMaySomewhere, useSession } from "../../app/session";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { Facets } from "../../parts/Facets";
import { Loading } from "../../parts/Loading";
import { TextLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { PrintHeader } from "../../parts/PrintHeader";
import { ProblemBox } from "../../parts/Problem";
import { bySeverity } from "../../parts/severity";
import { NotifyMe } from "../first/NotifyMe";
import { RemainingSteps } from "../first/RemainingSteps";
import { AddMonitorLink } from "../monitors/AddMonitorLink";
import { LazyShowOnWall } from "../wall/LazyShowOnWall";
import { homeViews, viewOf } from "./view";

const views = {
  manager: lazy(async () => ({ default: (await import("./Manager")).Manager })),
  developer: lazy(async () => ({ default: (await import("./Developer")).Developer })),
  operations: lazy(async () => ({ default: (await import("./Operations")).Operations })),
};

export function Home() {
  const { t } = useTranslation();
  const { session, change } = useSession();
  const scope = useScope();
  const [problem, setProblem] = useState<unknown>(null);
  const mayLend = useMaySomewhere("developer");
  const [hanging, setHanging] = useState(false);
  const view = viewOf(session);
  const View = views[view];
  const firing = useQuery(alerts(scope, { state: "firing", limit: 1 }));
  const down = useQuery(monitors(scope, { state: "down", limit: 1 }));
  const isCritical =
    bySeverity(firing.data?.facets?.severity ?? {}).critical > 0 || Boolean(down.data?.total);
  const checklist = firing.isPending || down.isPending ? null : <RemainingSteps key="checklist" />;
  const content = (
    <Suspense
      key="content"
      fallback={
        <Card>
          <Loading rows={8} />
        </Card>
      }
    >
      <View />
    </Suspense>
  );
  const choose = (home: HomeView) => {
    // A preference: shown at once, and kept for the account's other browsers.
    change({ home });
    setProblem(null);
    call("PUT", "/api/v1/session/home", { body: { home } }).catch(setProblem);
  };
  return (
    <Page
      title={t("home.title")}
      lead={t(`projects.home.lead.${view}`)}
      actions={
        <>
          <Facets<HomeView>
            label={t("projects.home.switch")}
            chosen={[view]}
            // The pressed one stays pressed.
            choose={(values) => {
              const other = values.find((value) => value !== view);
              if (other) choose(other);
            }}
            values={homeViews.map((value) => ({ value, text: t(`projects.home.view.${value}`) }))}
          />
          <TextLink to="/alerts/past" size="sm" search={{ ...scope, from: "now-1d" }}>
            {t("alerts.past.last_day")}
          </TextLink>
          <NotifyMe place={{ ...scope }} />
          {mayLend ? (
            <Anchor component="button" type="button" size="sm" onClick={() => setHanging(true)}>
              {t("shell.wall")}
            </Anchor>
          ) : (
            <TextLink to="/" size="sm" search={(before) => ({ ...before, wall: true })}>
              {t("shell.wall")}
            </TextLink>
          )}
          <AddMonitorLink size="xs" />
        </>
      }
    >
      <PrintHeader />
      {hanging ? (
        <Suspense>
          <LazyShowOnWall page="overview" title={t("home.title")} close={() => setHanging(false)} />
        </Suspense>
      ) : null}
      {problem ? <ProblemBox error={problem} title={t("projects.home.not_kept")} /> : null}
      {/* The checklist is below the view during an outage. Keys keep its open forms when it moves. */}
      {isCritical ? [content, checklist] : [checklist, content]}
    </Page>
  );
}

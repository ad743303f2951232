/** The first page, as the account's role has it or as the account chose. */
import { ActionIcon, SegmentedControl, Tooltip } from "@mantine/core";
import { IconDeviceTv } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { call } from "../../api/http";
import { monitors } from "../../api/monitors";
import { alerts } from "../../api/queries";
import type { HomeView } from "../../api/types";
import { useMaySomewhere, useSession } from "../../app/session";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { Loading } from "../../parts/Loading";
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
  const navigate = useNavigate();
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
      actions={
        <>
          <SegmentedControl<HomeView>
            aria-label={t("projects.home.switch")}
            value={view}
            onChange={choose}
            data={homeViews.map((value) => ({ value, label: t(`projects.home.view.${value}`) }))}
          />
          <NotifyMe place={{ ...scope }} size="sm" />
          <Tooltip label={t("shell.wall")}>
            <ActionIcon
              variant="default"
              size={36}
              aria-label={t("shell.wall")}
              visibleFrom="sm"
              onClick={() =>
                mayLend
                  ? setHanging(true)
                  : void navigate({ to: "/", search: (before) => ({ ...before, wall: true }) })
              }
            >
              <IconDeviceTv size={18} aria-hidden />
            </ActionIcon>
          </Tooltip>
          <AddMonitorLink />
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

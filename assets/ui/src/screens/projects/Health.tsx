/** A project's first tab: remaining setup, health, and who is responsible now. */

import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { dayAvailability } from "../../api/overview";
import type { ProjectHealth } from "../../api/types";
import { texts } from "../../app/i18n";
import { Card } from "../../parts/Card";
import { Facts } from "../../parts/Facts";
import { ShareLine } from "../../parts/Spark";
import { WhoGetsCard } from "../recipients/lazy";
import { Checklist } from "./Checklist";
import { Firing, Trend, UpCount } from "./cells";
import style from "./Projects.module.css";
import { clock, nameOf, percent } from "./words";

const STEP_S = 1800;

const Services = lazy(() => import("./Services"));
const ProjectGraphs = lazy(async () => {
  const [module] = await Promise.all([import("./ProjectGraphs"), texts("graphs")]);
  return module;
});

export function Health({ project }: { project: ProjectHealth }) {
  return (
    <>
      <State project={project} />
      <Suspense>
        <ProjectGraphs project={project.project} />
      </Suspense>
    </>
  );
}

function State({ project }: { project: ProjectHealth }) {
  const { t } = useTranslation();
  const { rules, silences, notifications } = project;
  return (
    <div className={style.columns}>
      <div className={style.stack}>
        <Checklist project={project} />
        <Share project={project} />
        <Suspense>
          <Services project={project.project} />
        </Suspense>
        <Card title={t("projects.now")}>
          <Facts
            facts={[
              [t("projects.column.targets"), <UpCount key="up" of={project} />],
              [t("projects.column.firing"), <Firing key="firing" of={project} />],
              [
                t("projects.tab.rules"),
                rules.failing > 0
                  ? t("projects.rules_failing", { count: rules.failing, total: rules.total })
                  : t("projects.rules_total", { count: rules.total }),
              ],
              [
                t("projects.silences"),
                <Link key="silences" to="/silences" search={{ project: project.project }}>
                  {t("projects.silences_active", { count: silences.active })}
                  {silences.ending > 0
                    ? ` ${t("projects.silences_ending", { count: silences.ending })}`
                    : null}
                </Link>,
              ],
              [
                t("projects.notifications"),
                <Link key="sent" to="/notifications" search={{ project: project.project }}>
                  {t("projects.notified", { ...notifications })}
                </Link>,
              ],
              [t("projects.column.trend"), <Trend key="trend" of={project} />],
            ]}
          />
        </Card>
      </div>
      <div className={style.stack}>
        <WhoGetsCard subject={`project/${project.project}`} />
        <Card title={t("projects.whose")}>
          <Facts
            facts={[
              [t("dimension.owner"), nameOf(project.owner) || t("projects.nobody")],
              [t("projects.team"), nameOf(project.team) || t("projects.nobody")],
              [t("dimension.department"), nameOf(project.department) || t("projects.none")],
              [t("dimension.environment"), project.environment ?? t("projects.none")],
            ]}
          />
        </Card>
      </div>
    </div>
  );
}

/** Shown only with data; a project without targets has none. */
function Share({ project }: { project: ProjectHealth }) {
  const { t, i18n } = useTranslation();
  const { points: data, availability } = useQuery(dayAvailability(project.project)).data ?? {};
  const last = data?.at(-1);
  if (data === undefined || last === undefined || data.length < 2) return null;
  const words = { share: availability == null ? "–" : percent(availability, i18n.language) };
  const at = (seconds: number) => clock(new Date(seconds * 1000).toISOString(), i18n.language);
  return (
    <Card title={t("projects.share.title")} note={words.share}>
      <ShareLine points={data} step={STEP_S} label={t("projects.share.label", words)} />
      <div className={style.axis} aria-hidden>
        <span>{at(data[0]?.at ?? last.at)}</span>
        <span>{at(last.at)}</span>
      </div>
    </Card>
  );
}

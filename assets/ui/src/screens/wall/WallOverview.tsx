/** How all projects are doing, the worst first, and who looks after what fires. */

import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { ALL_PROJECTS, overview } from "../../api/overview";
import { alerts } from "../../api/queries";
import type { Alert, Alerts } from "../../api/types";
import { useScope } from "../../app/useScope";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { SeverityChip } from "../../parts/Chip";
import { handlerWords } from "../../parts/handlerWords";
import { Loading } from "../../parts/Loading";
import { subjectOf, withSubject } from "../../parts/subjectOf";
import home from "../home/Home.module.css";
import { ProjectCard } from "../home/ProjectCard";
import { Sentence } from "../home/Sentence";
import { Head } from "./Head";
import { summaryOf } from "./summary";
import style from "./Wall.module.css";

/** Few enough to read while walking by. */
const PROJECTS = 18;
const ALERTS = 8;

export default function WallOverview({ screen }: { screen: string }) {
  const { t } = useTranslation();
  const scope = useScope();
  const { data } = useQuery(overview(scope, { limit: ALL_PROJECTS }));
  const firing = useQuery(alerts(scope, { state: "firing", limit: ALERTS })).data;
  if (data === undefined) {
    return (
      <>
        <Head title={t("home.title")} screen={screen} />
        <Loading />
      </>
    );
  }
  const more = data.total - PROJECTS;
  return (
    <>
      <Head title={t("home.title")} screen={screen} />
      <main className={style.main}>
        <Sentence summary={summaryOf(data)} />
        {firing && firing.items.length > 0 ? <Firing {...firing} /> : null}
        <ul className={home.cards} aria-label={t("projects.title")}>
          {data.items.slice(0, PROJECTS).map((project) => (
            <ProjectCard key={project.project} project={project} />
          ))}
        </ul>
        {more > 0 ? <p className={style.where}>{t("wall.more", { count: more })}</p> : null}
      </main>
    </>
  );
}

function Firing({ items, total }: Pick<Alerts, "items" | "total">) {
  const { t } = useTranslation();
  const note = total > items.length ? t("wall.of", { total }) : undefined;
  return (
    <Card title={t("wall.firing")} note={note} flush>
      <ul className={home.rows}>
        {items.map((alert) => (
          <Row key={alert.fingerprint} alert={alert} />
        ))}
      </ul>
    </Card>
  );
}

function Row({ alert }: { alert: Alert }) {
  const { t } = useTranslation();
  const { severity, name, project, starts_at, annotations, acknowledged: holder } = alert;
  return (
    <li className={home.row}>
      <SeverityChip severity={severity} />
      <span className={home.what}>{[name, subjectOf(alert) ?? project].filter(Boolean).join(" · ")}</span>
      <span className={home.when}>
        <Ago at={starts_at} />
      </span>
      <span className={home.why}>
        <span className={holder ? style.holder : style.nobody}>
          {holder ? handlerWords(t, holder) : t("alerts.care.nobody")}
        </span>{" "}
        {withSubject(annotations.summary ?? "", alert)}
      </span>
    </li>
  );
}

/** How all projects are doing, the worst first, and who looks after what fires. */

import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { ALL_PROJECTS, overview } from "../../api/overview";
import { alerts } from "../../api/queries";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import { Loading } from "../../parts/Loading";
import home from "../home/Home.module.css";
import { AlertRow } from "../home/rows";
import { Sentence } from "../home/Sentence";
import { StateChip } from "../projects/StateChip";
import { nameOf, sentence } from "../projects/words";
import { Head } from "./Head";
import { summaryOf } from "./summary";
import style from "./Wall.module.css";

/** Few enough to read while walking by. */
const PROJECTS = 18;
const ALERTS = 8;

export default function WallOverview({ screen }: { screen: string }) {
  const { t, i18n } = useTranslation();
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
  const titleOf = (name: string) => data.items.find(({ project }) => project === name)?.title || name;
  const more = data.total - PROJECTS;
  return (
    <>
      <Head title={t("home.title")} screen={screen} />
      <main className={style.main}>
        <Sentence summary={summaryOf(data)} />
        {firing && firing.items.length > 0 ? (
          <Card
            title={t("wall.firing")}
            note={firing.total > ALERTS ? t("wall.of", { total: firing.total }) : null}
            flush
          >
            <ul className={home.rows}>
              {firing.items.map((alert) => (
                <AlertRow key={alert.fingerprint} alert={alert} project={titleOf(alert.project)} />
              ))}
            </ul>
          </Card>
        ) : null}
        <ul className={home.cards} aria-label={t("projects.title")}>
          {data.items.slice(0, PROJECTS).map((project) => (
            <li key={project.project} className={style.project}>
              <Card
                title={titleOf(project.project)}
                note={nameOf(project.owner)}
                action={<StateChip state={project.state} />}
              >
                {sentence(t, i18n.language, project)}
              </Card>
            </li>
          ))}
        </ul>
        {more > 0 ? <p className={style.where}>{t("wall.more", { count: more })}</p> : null}
      </main>
    </>
  );
}

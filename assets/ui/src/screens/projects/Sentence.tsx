/** A project's state in a sentence, and who was notified of its problems. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { explain, notifications } from "../../api/notifications";
import { outages } from "../../api/overview";
import { alerts } from "../../api/queries";
import type { ProjectHealth } from "../../api/types";
import { wayKey } from "../../parts/useReach";
import { useReceiverNames } from "../../parts/useReceiverNames";
import { type Notified, notifiedOf } from "./notified";
import { DownMonitors } from "./Problems";
import style from "./Projects.module.css";
import { StateChip } from "./StateChip";
import { sentence } from "./words";

export function Sentence({ project }: { project: ProjectHealth }) {
  const { t, i18n } = useTranslation();
  const isDown = project.targets.down > 0;
  const down = useQuery({ ...outages({ project: project.project }), enabled: isDown }).data?.items ?? [];
  return (
    <div className={style.sentence} data-state={project.state} role="status">
      <StateChip state={project.state} />
      <div className={style.said}>
        <p className={style.words}>{sentence(t, i18n.language, project)}</p>
        {isDown ? <DownMonitors project={project} outages={down} /> : null}
        {project.alerts.critical + project.alerts.warning + project.alerts.other > 0 ? (
          <WasTold project={project} />
        ) : null}
      </div>
    </div>
  );
}

/** The people behind the receivers that got the firing alerts. */
function WasTold({ project }: { project: ProjectHealth }) {
  const { t, i18n } = useTranslation();
  const scope = { project: project.project };
  const firing = useQuery(alerts(scope, { state: "firing", limit: 50 }));
  const sent = useQuery(notifications(scope, { limit: 200 }));
  const namesOf = useReceiverNames();
  const worst = firing.data?.items[0];
  const labels = worst?.labels ?? scope;
  const routed = useQuery({ ...explain({ labels }), enabled: worst !== undefined, retry: false });
  if (firing.data === undefined || sent.data === undefined || worst === undefined) return null;
  const notified = notifiedOf(firing.data.items, sent.data, routed.data, namesOf);
  return (
    <p
      className={style.then}
      data-bad={notified.what === "failed" || notified.what === "nobody" || undefined}
    >
      {toldWords(notified)}
    </p>
  );

  function toldWords({ what, people, ways }: Notified): string {
    const join = (texts: string[]) =>
      i18n.language === "zh" ? texts.join("、") : new Intl.ListFormat(i18n.language).format(texts);
    if (what !== "told") return t(`projects.told.${what}`, { people: join(people) });
    const by = join(ways.map((type) => t(wayKey(type))));
    return t("projects.told.told", {
      people: join(people),
      by: i18n.language === "zh" ? by : by.toLowerCase(),
      count: people.length,
    });
  }
}

/** The busiest machines, and the disks that are full or will be, with the date. Each links to its graph. */

import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { useInstanceNames } from "../../api/instanceNames";
import { valuesAt } from "../../api/values";
import { useScope } from "../../app/useScope";
import { Card } from "../../parts/Card";
import cells from "../../parts/Table.module.css";
import { soon } from "../../parts/time";
import style from "./Home.module.css";
import { busiest, cpuOf, diskOf, disksOf, filling, fullest } from "./machines";

/** It takes minutes to change. */
const seldom = { refetchInterval: 60_000, staleTime: 30_000 };
/** A disk that fills within this time is urgent. */
const PRESSING_S = 3 * 86_400;

export function Machines() {
  const { t, i18n } = useTranslation();
  const scope = useScope();
  // Errors are not shown here: Prometheus' problems are reported above.
  const busy = useQuery({ ...valuesAt(busiest(scope), {}), ...seldom }).data?.samples ?? [];
  const used = useQuery({ ...valuesAt(fullest(scope), {}), ...seldom });
  const ends = useQuery({ ...valuesAt(filling(scope), {}), ...seldom });
  const names = useInstanceNames();
  const nameOf = (instance: string) => names.get(instance) ?? instance;
  const disks = disksOf(used.data?.samples ?? [], ends.data?.samples ?? []);
  return (
    <>
      {busy.length === 0 ? null : (
        <Card title={t("projects.home.busiest")} note={t("projects.home.busiest_note")}>
          <ul className={style.disks}>
            {busy.map(({ labels: { instance = "" }, values: [value = "0"] }) => (
              <li key={instance}>
                <Graph name={nameOf(instance)} expr={cpuOf(instance)} from="now-6h" />
                <span className={style.when}>{percent(Number(value))}</span>
                <Bar share={Number(value)} />
              </li>
            ))}
          </ul>
        </Card>
      )}
      {disks.length === 0 ? null : (
        <Card title={t("projects.home.disks")} note={t("projects.home.disks_note")}>
          <ul className={style.disks}>
            {disks.map(({ key, instance, mountpoint, used, full_s }) => (
              <li key={key}>
                <Graph
                  name={`${nameOf(instance)} ${mountpoint}`}
                  expr={diskOf(instance, mountpoint)}
                  from="now-7d"
                />
                <span className={style.when} data-pressing={(full_s ?? PRESSING_S) < PRESSING_S || undefined}>
                  {full_s === undefined
                    ? percent(used)
                    : t("projects.home.full", {
                        used: percent(used),
                        date: soon(Date.now() + full_s * 1000, i18n.language),
                      })}
                </span>
                <Bar share={used} />
              </li>
            ))}
          </ul>
        </Card>
      )}
    </>
  );
}

const percent = (share: number) => `${Math.round(share * 100)} %`;

function Graph({ name, expr, from }: { name: string; expr: string; from: string }) {
  return (
    <Link to="/explore" search={{ e: [expr], from }} className={`${style.what} ${cells.link}`} title={name}>
      {name}
    </Link>
  );
}

function Bar({ share }: { share: number }) {
  return (
    <span className={style.rankBar} aria-hidden>
      <span style={{ width: `${Math.min(1, Math.max(0, share)) * 100}%` }} />
    </span>
  );
}

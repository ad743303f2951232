/** Prometheus' disk usage and limit on each node. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { storage } from "../../api/storage";
import { Card } from "../../parts/Card";
import { binaryBytes } from "../../parts/number";
import style from "../home/Home.module.css";

export function PrometheusStorage() {
  const { t } = useTranslation();
  // Shows nothing to users who may not see the components' own series.
  const { data } = useQuery(storage());
  if (data === undefined || data.length === 0) return null;
  return (
    <Card title={t("cluster.tsdb.disk")} note={t("cluster.tsdb.disk_note")}>
      <ul className={style.disks}>
        {data.map(({ node, used, limit }) => (
          <li key={node}>
            <span className={style.what}>{node}</span>
            <span className={style.when}>
              {limit > 0
                ? t("cluster.tsdb.disk_of", { used: binaryBytes(used), limit: binaryBytes(limit) })
                : t("cluster.tsdb.disk_used", { used: binaryBytes(used) })}
            </span>
            {limit > 0 ? (
              <span className={style.rankBar} aria-hidden>
                <span style={{ width: `${Math.min(1, used / limit) * 100}%` }} />
              </span>
            ) : null}
          </li>
        ))}
      </ul>
    </Card>
  );
}

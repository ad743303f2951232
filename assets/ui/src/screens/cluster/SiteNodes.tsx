/** Rows with the nodes that keep metrics of years themselves. */
import { IconCircleCheck, IconCircleX, IconClock, IconDatabaseX, IconPackageOff } from "@tabler/icons-react";
import { useTranslation } from "react-i18next";
import type { StorageState } from "../../api/types";
import { Chip } from "../../parts/Chip";
import { binaryBytes } from "../../parts/number";
import style from "./Cluster.module.css";

const looks = {
  ready: ["ok", IconCircleCheck],
  full: ["critical", IconDatabaseX],
  new: ["pending", IconClock],
  silent: ["critical", IconCircleX],
  missing: ["warning", IconPackageOff],
} as const;

const program = "Garage";

export function SiteNodes({ nodes }: { nodes: StorageState["nodes"] }) {
  const { t } = useTranslation();
  const phrasesOf = ({ state, free, pieces, waiting }: StorageState["nodes"][number]) => [
    ...(free == null ? [] : [t("cluster.storage.free", { free: binaryBytes(free) })]),
    ...(waiting === 0 ? [] : [t("cluster.storage.waiting", { waiting, pieces })]),
    ...(state === "missing" ? [t("cluster.storage.no_garage")] : []),
  ];
  return nodes.map((one) => (
    <tr key={one.node}>
      <td data-nowrap>{one.node}</td>
      <td data-nowrap>{program}</td>
      <td data-nowrap>
        <Chip
          tone={looks[one.state][0]}
          icon={looks[one.state][1]}
          text={t(`cluster.storage.site.${one.state}`)}
        />
      </td>
      <td>
        {phrasesOf(one).join(" · ")}
        {one.error === "" ? null : <div className={style.error}>{one.error}</div>}
      </td>
    </tr>
  ));
}

/** The choice of what to monitor; each entry leads to its form. */
import { IconDatabaseImport, IconPackage, IconTable, type TablerIcon } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { Link, type LinkProps } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { packs } from "../../api/packs";
import { known } from "../../app/i18n";
import { useMayEverywhere, useSession } from "../../app/session";
import { Dialog } from "../../parts/Dialog";
import { Loading } from "../../parts/Loading";
import { NeedsRight } from "../../parts/NeedsRight";
import panel from "../../parts/Panel.module.css";
import { Stale } from "../../parts/Stale";
import { kindOf } from "../packs/draft";
import style from "./Monitors.module.css";
import { typeIcons } from "./typeIcons";
import { useBackToList } from "./useBackToList";

const WEBSITES = "http";
/** These have a tile of their own above; the alerts for endpoints come with the first one. */
const HAVE_TILES = [WEBSITES, "endpoint"];

export function AddMonitor() {
  const { t, i18n } = useTranslation();
  const back = useBackToList();
  const query = useQuery(packs(known(i18n.language)));
  const changes = useSession().session?.changes ?? [];
  const isAdmin = useMayEverywhere("admin");
  const may = (kind: string) => changes.includes(kind);
  const main = (["exporter", "target", "job"] as const).find(may) ?? "target";
  // A developer can add jobs and senders; the other packs declare objects for all projects.
  const isOffered = (kind: string) => may(kind) && (main !== "job" || kind === "job");
  const services = query.data?.filter((pack) => !HAVE_TILES.includes(pack.name) && isOffered(kindOf(pack)));
  return (
    <Dialog opened title={t("monitor.add")} close={() => back()} size={760}>
      <NeedsRight kind={main}>
        <div className={style.choices}>
          {may("target") ? (
            <Choice
              what="website"
              icon={typeIcons.website}
              to="/monitors/add/service/$pack"
              params={{ pack: WEBSITES }}
            />
          ) : null}
          {isAdmin ? <Choice what="machine" icon={typeIcons.machine} to="/monitors/add/host" /> : null}
          {may("target") ? (
            <Choice what="target" icon={typeIcons.application} to="/monitors/add/target" />
          ) : null}
          {may("target") ? <Choice what="many" icon={IconTable} to="/targets/add" /> : null}
          {may("exporter") ? <Choice what="exporter" icon={IconPackage} to="/exporters/new" /> : null}
          {may("source") ? <Choice what="source" icon={IconDatabaseImport} to="/sources/new" /> : null}
        </div>
        <h3 className={panel.section}>{t("monitors.services")}</h3>
        <Stale query={query} title={t("list.failed")} />
        {query.isPending ? <Loading rows={4} /> : null}
        <div className={style.services}>
          {services?.map(({ name, title, about }) => (
            <Link key={name} to="/monitors/add/service/$pack" params={{ pack: name }} title={about}>
              {title}
            </Link>
          ))}
        </div>
      </NeedsRight>
    </Dialog>
  );
}

interface ChoiceProps extends Pick<LinkProps, "to" | "params"> {
  what: "website" | "machine" | "target" | "many" | "exporter" | "source";
  icon: TablerIcon;
}

function Choice({ what, icon: Icon, ...link }: ChoiceProps) {
  const { t } = useTranslation();
  return (
    <Link {...link} data-autofocus={what === "website" || undefined}>
      <Icon size={22} stroke={1.6} aria-hidden />
      <b>{t(`monitors.choice.${what}`)}</b>
      <span>{t(`monitors.choice_help.${what}`)}</span>
    </Link>
  );
}

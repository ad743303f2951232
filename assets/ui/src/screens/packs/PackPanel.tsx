/** The drawer of a pack: what it monitors, its form, and what to prepare. */
import { Button } from "@mantine/core";
import { IconTrash } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { Link, useNavigate } from "@tanstack/react-router";
import { lazy, Suspense, useEffect, useRef, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Done } from "../../api/changes";
import { foreseeStop, type Pack, packs, stopMonitoring } from "../../api/packs";
import { known } from "../../app/i18n";
import { useMayChange } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Empty } from "../../parts/Empty";
import { Fold } from "../../parts/Fold";
import { Loading } from "../../parts/Loading";
import { NeedsRight } from "../../parts/NeedsRight";
import { Panel } from "../../parts/Panel";
import panel from "../../parts/Panel.module.css";
import { Stale } from "../../parts/Stale";
import cells from "../../parts/Table.module.css";
import { type Given, kindOf } from "./draft";
import { PackForm } from "./PackForm";
import style from "./Packs.module.css";
import { PackUpdate } from "./PackUpdate";
import { WindowsLine } from "./WindowsLine";

const PackManual = lazy(() => import("./PackManual"));

interface PackPanelProps {
  name: string;
  given: Given;
  /** Leaves out the services that are monitored already. */
  formOnly?: boolean;
  close: () => void;
}

export function PackPanel({ name, ...content }: PackPanelProps) {
  const { t, i18n } = useTranslation();
  const all = useQuery(packs(known(i18n.language)));
  const pack = all.data?.find((each) => each.name === name);
  return (
    <Panel title={pack?.title ?? name} close={() => content.close()}>
      <Stale query={all} title={t("packs.failed")} />
      {pack ? (
        <Content key={name} pack={pack} {...content} />
      ) : all.data ? (
        <Empty title={t("packs.unknown")} />
      ) : all.error ? null : (
        <Loading rows={6} />
      )}
    </Panel>
  );
}

function Content({ pack, given, formOnly = false, close }: Omit<PackPanelProps, "name"> & { pack: Pack }) {
  const { t } = useTranslation();
  const may = useMayChange(kindOf(pack));
  const navigate = useNavigate();
  // A job does nothing until it calls the address on its page.
  const finish = (saved?: Done) => {
    const job = saved?.changes?.find(({ kind }) => kind === "job");
    if (job) void navigate({ to: "/monitors/$id", params: { id: `job:${job.name}` }, search: {} });
    else close();
  };
  const form = useRef<HTMLDivElement>(null);
  useEffect(() => {
    // The pack may arrive after the drawer has placed the focus; the mark covers the opposite order.
    const first = formOnly ? form.current?.querySelector<HTMLElement>("input:not([type=hidden])") : null;
    first?.setAttribute("data-autofocus", "");
    first?.focus();
  }, [formOnly]);
  return (
    <>
      <p>{pack.about}</p>
      <PackUpdate pack={pack} />
      {pack.services.length > 0 && !formOnly ? (
        <>
          <h3 className={panel.section}>{t("packs.services")}</h3>
          <Services pack={pack} may={may} />
          <p>
            <Link
              to={pack.dashboard ? "/dashboards/built-in/$name" : "/dashboards/$name"}
              params={{ name: pack.dashboard ?? pack.name }}
              className={cells.link}
            >
              {t("packs.dashboard")}
            </Link>
          </p>
        </>
      ) : null}
      <Fold title={t("packs.manual")} open={!may && !formOnly}>
        <Suspense fallback={<Loading rows={4} />}>
          <PackManual text={pack.manual} />
        </Suspense>
      </Fold>
      {pack.name === "windows" ? <WindowsLine /> : null}
      {may || formOnly ? (
        <NeedsRight kind={kindOf(pack)}>
          {formOnly ? null : <h3 className={panel.section}>{t("packs.new")}</h3>}
          <div ref={form} className={style.form}>
            <PackForm pack={pack} given={given} close={finish} />
          </div>
        </NeedsRight>
      ) : null}
    </>
  );
}

function Services({ pack, may }: { pack: Pack; may: boolean }) {
  const { t } = useTranslation();
  const [leaving, setLeaving] = useState<string | null>(null);
  return (
    <>
      <ul className={style.services}>
        {pack.services.map(({ name, title, objects }) => (
          <li key={name}>
            <div>
              {title || name}
              <div className={style.quiet}>{objects.join(", ")}</div>
            </div>
            {may ? (
              <Button
                variant="subtle"
                size="compact-sm"
                leftSection={<IconTrash size={15} aria-hidden />}
                aria-label={t("packs.stop_of", { service: name })}
                onClick={() => setLeaving(name)}
              >
                {t("packs.stop")}
              </Button>
            ) : null}
          </li>
        ))}
      </ul>
      {leaving === null ? null : (
        <ApplyDialog
          title={t("packs.stop_title", { service: leaving })}
          // Only identifies the request: the plan comes from the server.
          documents={[{ kind: "pack", name: `${pack.name} ${leaving}`, delete: true }]}
          foresee={() => foreseeStop(pack.name, leaving)}
          write={(why) => stopMonitoring(pack.name, leaving, why)}
          said={t("packs.stopped", { service: leaving })}
          close={() => setLeaving(null)}
          done={() => setLeaving(null)}
        />
      )}
    </>
  );
}

/** A host's exporters with their state and last output, and buttons to add and remove them. */
import { Button } from "@mantine/core";
import { IconPlus, IconTrash } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { remove, replace } from "../../api/changes";
import {
  type ExporterResource,
  exporterHealth,
  hostJob,
  type ObservedExporter,
  placeOf,
} from "../../api/hosts";
import { objects, plurals, titleOf } from "../../api/objects";
import { useMayChange } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Fold } from "../../parts/Fold";
import { ButtonLink } from "../../parts/links";
import { Stale } from "../../parts/Stale";
import cells from "../../parts/Table.module.css";
import { lookOf, withoutHost } from "../exporters/draft";
import style from "../exporters/Exporters.module.css";
import { LookChip } from "../exporters/LookChip";

const LOOK_MS = 3_000;

interface RunsProps {
  host: string;
  /** Their state and logs as reported by the host. */
  seen: Record<string, ObservedExporter>;
}

export function Runs({ host, seen }: RunsProps) {
  const { t } = useTranslation();
  const may = useMayChange("exporter");
  const all = useQuery({ ...objects("exporter"), refetchInterval: LOOK_MS });
  const health = useQuery(exporterHealth()).data;
  const [leaving, setLeaving] = useState<ExporterResource | null>(null);
  const here = (all.data?.items ?? []).filter(({ observed }) => observed && host in observed.hosts);
  return (
    <>
      <Stale query={all} title={t("list.failed")} />
      <p className={style.quiet}>{t("exporters.by_itself", { program: hostJob })}</p>
      <ul className={style.list}>
        {here.map((exporter) => {
          const { name, spec } = exporter;
          const [state, words] = [exporter.observed?.hosts[host], seen[name]];
          return (
            <li key={name}>
              <div className={style.head}>
                <LookChip look={lookOf(state, health?.get(placeOf(name, host)))} />
                <Link to="/exporters/$name" params={{ name }} className={cells.link}>
                  {titleOf(exporter)}
                </Link>
                <span className={style.quiet}>
                  {[spec.program, state?.version].filter(Boolean).join(" ")}
                </span>
                {may && isNamed(exporter, host) ? (
                  <Button
                    className={style.end ?? ""}
                    variant="subtle"
                    size="compact-sm"
                    leftSection={<IconTrash size={15} aria-hidden />}
                    aria-label={t("exporters.remove_of", { exporter: titleOf(exporter) })}
                    onClick={() => setLeaving(exporter)}
                  >
                    {t("exporters.remove")}
                  </Button>
                ) : null}
              </div>
              {state?.error ? <div className={style.error}>{state.error}</div> : null}
              {words && words.log.length > 0 ? (
                <Fold title={t("exporters.log")}>
                  <pre className={style.log}>{words.log.join("\n")}</pre>
                </Fold>
              ) : null}
            </li>
          );
        })}
      </ul>
      {may ? (
        <ButtonLink
          mt="sm"
          variant="default"
          size="sm"
          to="/exporters/new"
          search={{ host }}
          leftSection={<IconPlus size={16} aria-hidden />}
        >
          {t("exporters.install")}
        </ButtonLink>
      ) : null}
      {leaving ? <Leave exporter={leaving} host={host} close={() => setLeaving(null)} /> : null}
    </>
  );
}

/** Whether it runs here only because the spec names this host. */
function isNamed({ spec: { hosts = [], matchers = [] } }: ExporterResource, host: string): boolean {
  return hosts.includes(host) && matchers.length === 0;
}

/** Removes the exporter from this host, and deletes it if that was its last machine. */
function Leave({ exporter, host, close }: { exporter: ExporterResource; host: string; close: () => void }) {
  const { t } = useTranslation();
  const { name, labels, spec, revision } = exporter;
  const left = withoutHost(spec, host);
  const document = left && { kind: "exporter", name, labels, spec: left };
  const words = { exporter: titleOf(exporter), host };
  return (
    <ApplyDialog
      confirm
      title={t("exporters.leave", words)}
      documents={[document ?? { kind: "exporter", name, delete: true }]}
      said={t("exporters.left", words)}
      write={(why) =>
        document ? replace(plurals.exporter, document, revision, why) : remove(plurals.exporter, exporter)
      }
      close={close}
      done={close}
    />
  );
}

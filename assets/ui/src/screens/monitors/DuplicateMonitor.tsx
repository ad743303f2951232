/** The form of a new monitor, filled in from an existing one. Passwords are not copied. */
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { apply } from "../../api/changes";
import type { Monitor } from "../../api/monitors";
import { packs, type ServiceForm, serviceForm } from "../../api/packs";
import { target } from "../../api/queries";
import { known, texts } from "../../app/i18n";
import { ObjectPanel } from "../../parts/form/ObjectPanel";
import { Panel } from "../../parts/Panel";
import { Stale } from "../../parts/Stale";
import { draftOf } from "../targets/draft";

const PackForm = lazy(async () => ({
  default: (await Promise.all([import("../packs/PackForm"), texts("packs")]))[0].PackForm,
}));
const TargetForm = lazy(async () => ({
  default: (await Promise.all([import("../targets/TargetForm"), texts("targets")]))[0].TargetForm,
}));
const ExporterForm = lazy(async () => ({
  default: (await Promise.all([import("../exporters/ExporterForm"), texts("exporters", "channels")]))[0]
    .ExporterForm,
}));

interface CopyProps {
  /** The name of the copy. */
  title: string;
  close: () => void;
}

export default function DuplicateMonitor({ monitor, close }: { monitor: Monitor; close: () => void }) {
  const { t } = useTranslation();
  const { source, pack, service } = monitor;
  // A monitor without a name is called by its address, and the copy will have another.
  const title = monitor.title === monitor.address ? "" : `${monitor.title} (2)`;
  const panel = { title: t("monitors.duplicate_title", { name: monitor.title }), close };
  if (pack && service)
    return (
      <Panel {...panel}>
        <ServiceCopy {...{ monitor, pack, service, title, close }} />
      </Panel>
    );
  if (source.kind === "target")
    return (
      <Panel {...panel}>
        <TargetCopy {...{ monitor, title, close }} />
      </Panel>
    );
  if (source.kind === "job") {
    return (
      <ObjectPanel kind="job" name={source.name} {...panel}>
        {(job) => {
          if (!job) return null;
          const fields = Object.entries({ ...job.spec, ...job.spec.push });
          const values = Object.fromEntries(fields.map(([name, value]) => [name, String(value ?? "")]));
          return <PackCopy name={job.spec.push ? "push" : "job"} {...{ values, title, close }} />;
        }}
      </ObjectPanel>
    );
  }
  return (
    <ObjectPanel kind="exporter" name={source.name} {...panel}>
      {(it) => (
        <Suspense>
          {it ? (
            <ExporterForm
              template={{
                ...it,
                name: `${it.name}-2`,
                spec: {
                  ...it.spec,
                  title,
                  secrets: [],
                  moved_from: null,
                  moved_labels: {},
                  titles: {},
                  ...(it.spec.asks
                    ? { asks: { ...withoutLogin(it.spec.asks), targets: [monitor.address] } }
                    : {}),
                },
              }}
              close={close}
            />
          ) : null}
        </Suspense>
      )}
    </ObjectPanel>
  );
}

function withoutLogin<Spec extends object>(spec: Spec): Spec {
  if (!("check" in spec) || !spec.check) return spec;
  const options = Object.entries(spec.check).filter(
    ([name]) => name !== "basic_auth" && name !== "authorization",
  );
  return { ...spec, check: Object.fromEntries(options) };
}

function ServiceCopy({
  monitor,
  pack,
  service,
  ...copy
}: CopyProps & { monitor: Monitor; pack: string; service: string }) {
  const { t } = useTranslation();
  const form = useQuery({ ...serviceForm(pack, service), refetchOnMount: "always" });
  if (!form.data || !form.isFetchedAfterMount) return <Stale query={form} title={t("form.one_failed")} />;
  // Of a list, only its own address.
  const isList = (value: unknown) =>
    monitor.source.addresses > 1 && Array.isArray(value) && value.includes(monitor.address);
  const values = Object.entries(form.data.values ?? {}).map(([name, value]) => [
    name,
    isList(value) ? [monitor.address] : value,
  ]);
  return <PackCopy name={pack} values={Object.fromEntries(values)} {...copy} />;
}

function PackCopy({
  name,
  values,
  title,
  close,
}: CopyProps & { name: string; values: ServiceForm["values"] }) {
  const { t, i18n } = useTranslation();
  const all = useQuery(packs(known(i18n.language)));
  const pack = all.data?.find((it) => it.name === name);
  if (!pack) return <Stale query={all} title={t("form.one_failed")} />;
  return (
    <Suspense>
      <PackForm pack={pack} template={{ title, values, sealed: [] }} close={close} />
    </Suspense>
  );
}

function TargetCopy({ monitor, title, close }: CopyProps & { monitor: Monitor }) {
  const { t } = useTranslation();
  const query = useQuery({ ...target(monitor.source.name), refetchOnMount: "always" });
  if (!query.data || !query.isFetchedAfterMount) return <Stale query={query} title={t("form.one_failed")} />;
  const start = {
    ...draftOf("", { ...withoutLogin(query.data.spec), titles: {} }),
    title,
    addresses: [monitor.address],
  };
  return (
    <Suspense>
      <TargetForm
        start={start}
        write={apply}
        said={(name) => t("targets.added", { name })}
        done={close}
        cancel={close}
      />
    </Suspense>
  );
}

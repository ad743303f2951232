/** The form that made a monitor, in a drawer: that of its pack, or else that of its object. */
import { Alert } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { type Monitor, monitors } from "../../api/monitors";
import { texts } from "../../app/i18n";
import { MoveConsequences } from "../../parts/form/MoveWarning";
import { PublishedWarning } from "./PublishedWarning";

const EditService = lazy(
  async () => (await Promise.all([import("../packs/EditService"), texts("packs")]))[0],
);
const panels = {
  target: lazy(async () => (await Promise.all([import("../targets/EditTargetPanel"), texts("targets")]))[0]),
  host: lazy(async () => (await Promise.all([import("../hosts/EditHostPanel"), texts("hosts")]))[0]),
  job: lazy(async () => (await Promise.all([import("../jobs/EditJobPanel"), texts("jobs")]))[0]),
  exporter: lazy(async () => {
    const [{ ExporterPanel }] = await Promise.all([
      import("../exporters/ExporterPanel"),
      texts("exporters", "channels"),
    ]);
    return { default: ExporterPanel };
  }),
};

export function EditMonitor({ monitor, close }: { monitor: Monitor; close: () => void }) {
  const { t } = useTranslation();
  const { id, title, source, pack, service } = monitor;
  const [isRaw, setRaw] = useState(false);
  const [navigate, queries] = [useNavigate(), useQueryClient()];
  const EditPanel = panels[source.kind];
  // A new address or host gives the monitor a new id.
  const follow = async () => {
    const filter = { source: `${source.kind}/${source.name}`, sort: "name", limit: 1000 };
    const page = await queries.fetchQuery({ ...monitors({}, filter), staleTime: 0 }).catch(() => undefined);
    if (page?.items.every((it) => it.id !== id)) {
      const next = page.items[0]?.id;
      await navigate(
        next ? { to: "/monitors/$id", params: { id: next }, replace: true } : { to: "/monitors" },
      );
    }
    close();
  };
  const consequences = (
    <>
      <Alert color="yellow" variant="outline" role="status">
        {t("monitors.move_help")}
      </Alert>
      <PublishedWarning monitors={[monitor]} isMove />
    </>
  );
  const form = (
    <Suspense>
      {pack && service && !isRaw ? (
        <EditService {...{ pack, service, title }} editRaw={() => setRaw(true)} close={() => void follow()} />
      ) : (
        <EditPanel name={source.name} close={() => void follow()} />
      )}
    </Suspense>
  );
  return <MoveConsequences value={consequences}>{form}</MoveConsequences>;
}

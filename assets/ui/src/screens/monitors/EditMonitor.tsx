/** The form that made a monitor, in a drawer: that of its pack, or else that of its object. */
import { Alert } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { type Monitor, monitors, monitor as oneMonitor } from "../../api/monitors";
import { texts } from "../../app/i18n";
import { MoveConsequences } from "../../parts/form/MoveWarning";
import { PublishedWarning } from "./PublishedWarning";

const EditService = lazy(
  async () => (await Promise.all([import("../packs/EditService"), texts("packs")]))[0],
);
const EditListed = lazy(() => import("./EditListed"));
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
  const [isForAll, setForAll] = useState(source.addresses < 2);
  const [navigate, queries] = [useNavigate(), useQueryClient()];
  const EditPanel = panels[source.kind];
  // Below feature level 8 a new address gives the monitor a new id, and the form of a list can drop it.
  const follow = async () => {
    const filter = { source: `${source.kind}/${source.name}`, sort: "name", limit: 1000 };
    const page = await queries.fetchQuery({ ...monitors({}, filter), staleTime: 0 }).catch(() => undefined);
    const isKept = await queries
      .fetchQuery({ ...oneMonitor(id), staleTime: 0, retry: false })
      .catch(() => false);
    if (page && !isKept) {
      const next = page.items[0]?.id;
      await navigate(
        next ? { to: "/monitors/$id", params: { id: next }, replace: true } : { to: "/monitors" },
      );
    }
    close();
  };
  // The page does not refresh a monitor while it is edited.
  const refresh = () => queries.fetchQuery({ ...oneMonitor(id), staleTime: 0, retry: false }).catch(follow);
  if (!isForAll && source.addresses > 1)
    return (
      <Suspense>
        <EditListed
          monitor={monitor}
          editAll={() => setForAll(true)}
          separated={() => void refresh()}
          close={() => void follow()}
        />
      </Suspense>
    );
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

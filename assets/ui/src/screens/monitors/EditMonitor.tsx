/** The form of the object that declares a monitor, in a drawer. */
import { lazy, Suspense } from "react";
import type { Monitor } from "../../api/monitors";
import { texts } from "../../app/i18n";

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

export function EditMonitor({ source, close }: { source: Monitor["source"]; close: () => void }) {
  const EditPanel = panels[source.kind];
  return (
    <Suspense>
      <EditPanel name={source.name} close={close} />
    </Suspense>
  );
}

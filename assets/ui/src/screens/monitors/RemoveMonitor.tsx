/** Removes a monitor by changing or deleting what declares it. */
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useNavigate } from "@tanstack/react-router";
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { apply, type Declared, plan, type Removed } from "../../api/changes";
import type { Monitor } from "../../api/monitors";
import { foreseeStop, stopMonitoring } from "../../api/packs";
import { target } from "../../api/queries";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { Dialog } from "../../parts/Dialog";
import { ProblemBox } from "../../parts/Problem";
import { PublishedWarning } from "./PublishedWarning";
import { RetireHost } from "./RetireHost";
import { removalPlan } from "./removalPlan";

interface RemoveMonitorProps {
  monitor: Monitor;
  setRemoving: (removing: boolean) => void;
  onClose: () => void;
}

export function RemoveMonitor(props: RemoveMonitorProps) {
  const { monitor, setRemoving, onClose } = props;
  const navigate = useNavigate();
  if (monitor.source.kind !== "host") return <RemoveSource {...props} />;
  return (
    <RetireHost
      host={monitor.source.name}
      name={monitor.title}
      warning={<PublishedWarning monitors={[monitor]} />}
      onConfirm={() => setRemoving(true)}
      close={() => {
        onClose();
        setRemoving(false);
      }}
      done={() => void navigate({ to: "/monitors" })}
    />
  );
}

function RemoveSource({ monitor, setRemoving, onClose }: RemoveMonitorProps) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const navigate = useNavigate();
  const { title: name, address, source, pack, service } = monitor;
  const prepare = useMutation({
    mutationFn: async (): Promise<Declared | Removed> => {
      if (source.kind !== "target") return { ...source, delete: true };
      const { spec, labels, revision } = await queries.fetchQuery({ ...target(source.name), staleTime: 0 });
      // The other addresses of its target are monitors of their own, and stay.
      const others = spec.targets.filter((each) => each !== address);
      const change =
        others.length > 0 ? { labels, spec: { ...spec, targets: others } } : { delete: true as const };
      return { ...source, if_match: revision, ...change };
    },
    onSuccess: () => setRemoving(true),
  });
  useEffect(() => prepare.mutate(), [prepare.mutate]);
  const document = prepare.data;
  const title = t("monitors.remove_title", { name });
  const close = () => {
    onClose();
    setRemoving(false);
  };
  // A pack also removes the rules and the dashboard that only this service needed.
  const how =
    document && "delete" in document && pack && service
      ? {
          foresee: async () => removalPlan(await foreseeStop(pack, service), [monitor]),
          write: (why: string) => stopMonitoring(pack, service, why),
        }
      : {
          foresee: async () => removalPlan(await plan(document ? [document] : []), [monitor]),
          write: (why: string) => apply(document ? [document] : [], why),
        };
  return (
    <>
      {prepare.error ? (
        <Dialog opened title={title} close={close}>
          <ProblemBox error={prepare.error} title={t("review.failed")} />
        </Dialog>
      ) : null}
      {document ? (
        <ApplyDialog
          confirm
          title={title}
          button={t("monitors.remove")}
          documents={[document]}
          words={[t(`monitors.remove_words.${source.kind}`, { name, source: source.name })]}
          warning={<PublishedWarning monitors={[monitor]} />}
          said={t("monitors.removed", { name })}
          {...how}
          close={close}
          done={() => void navigate({ to: "/monitors" })}
        />
      ) : null}
    </>
  );
}

/** Actions for one monitor or a selection of many. */
import { Button } from "@mantine/core";
import { IconAdjustmentsHorizontal, IconBellOff, IconSitemap, IconTool } from "@tabler/icons-react";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { texts } from "../../app/i18n";
import { useMayChangeThis } from "../../app/session";
import { ButtonLink } from "../../parts/links";
import { silenceMatchers } from "./silenceMatchers";

const dialogs = {
  maintenance: lazy(async () => {
    const [module] = await Promise.all([import("../maintenance/MaintenanceDialog"), texts("maintenance")]);
    return { default: module.MaintenanceDialog };
  }),
  threshold: lazy(async () => {
    const [module] = await Promise.all([import("../thresholds/ThresholdDialog"), texts("thresholds")]);
    return { default: module.ThresholdDialog };
  }),
  dependency: lazy(async () => {
    const [module] = await Promise.all([import("../dependencies/DependencyDialog"), texts("dependencies")]);
    return { default: module.DependencyDialog };
  }),
};
const icons = { maintenance: IconTool, threshold: IconAdjustmentsHorizontal, dependency: IconSitemap };

interface MonitorActionsProps {
  monitors: Monitor[];
  size: "xs" | "sm";
}

/** A monitor without a project needs the right for shared objects. */
export function useMayChangeAll(kind: string, monitors: Monitor[]) {
  return useMayChangeThis(kind, monitors.find(({ project }) => !project) ?? monitors[0]);
}

export function MonitorActions({ monitors, size }: MonitorActionsProps) {
  const { t } = useTranslation();
  const maySilence = useMayChangeAll("silence", monitors);
  const matchers = silenceMatchers(monitors);
  const action = (kind: keyof typeof dialogs) => <ActionButton kind={kind} monitors={monitors} size={size} />;
  return (
    <>
      {action("maintenance")}
      {action("threshold")}
      {action("dependency")}
      {maySilence && matchers ? (
        <ButtonLink
          to="/silences/new"
          search={{ m: matchers }}
          size={size}
          variant="default"
          leftSection={<IconBellOff size={15} aria-hidden />}
        >
          {t("alerts.silence")}
        </ButtonLink>
      ) : null}
    </>
  );
}

export function ActionButton({ kind, monitors, size }: MonitorActionsProps & { kind: keyof typeof dialogs }) {
  const { t } = useTranslation();
  const [open, setOpen] = useState(false);
  const Icon = icons[kind];
  if (!useMayChangeAll(kind, monitors)) return null;
  return (
    <>
      <Button
        size={size}
        variant="default"
        leftSection={<Icon size={15} aria-hidden />}
        onClick={() => setOpen(true)}
      >
        {t(`monitors.action.${kind}`)}
      </Button>
      {open ? <ActionDialog kind={kind} monitors={monitors} close={() => setOpen(false)} /> : null}
    </>
  );
}

export function ActionDialog({
  kind,
  monitors,
  close,
}: {
  kind: keyof typeof dialogs;
  monitors: Monitor[];
  close: () => void;
}) {
  const Dialog = dialogs[kind];
  return (
    <Suspense>
      <Dialog monitors={monitors} onClose={close} />
    </Suspense>
  );
}

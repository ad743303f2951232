/** The actions that one monitor's page and a selection of many have in common. */
import { Button } from "@mantine/core";
import { IconAdjustmentsHorizontal, IconBellOff, IconSitemap, IconTool } from "@tabler/icons-react";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { texts } from "../../app/i18n";
import { useMayChange } from "../../app/session";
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
  /** A monitor's page has its thresholds with its checks. */
  withThreshold?: boolean;
}

export function MonitorActions({ monitors, size, withThreshold = false }: MonitorActionsProps) {
  const { t } = useTranslation();
  const maySilence = useMayChange("silence");
  const matchers = silenceMatchers(monitors);
  const action = (kind: keyof typeof dialogs) => <Action kind={kind} monitors={monitors} size={size} />;
  return (
    <>
      {action("maintenance")}
      {withThreshold ? action("threshold") : null}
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

function Action({ kind, monitors, size }: MonitorActionsProps & { kind: keyof typeof dialogs }) {
  const { t } = useTranslation();
  const [open, setOpen] = useState(false);
  const [Dialog, Icon] = [dialogs[kind], icons[kind]];
  if (!useMayChange(kind)) return null;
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
      {open ? (
        <Suspense>
          <Dialog monitors={monitors} onClose={() => setOpen(false)} />
        </Suspense>
      ) : null}
    </>
  );
}

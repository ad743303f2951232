/** The actions that one monitor's page and a selection of many have in common. */
import { IconBellOff } from "@tabler/icons-react";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { useMayChange } from "../../app/session";
import { ButtonLink } from "../../parts/links";
import { silenceMatchers } from "./silenceMatchers";

interface MonitorActionsProps {
  monitors: Monitor[];
  size: "xs" | "sm";
}

export function MonitorActions({ monitors, size }: MonitorActionsProps) {
  const { t } = useTranslation();
  const maySilence = useMayChange("silence");
  const matchers = silenceMatchers(monitors);
  return maySilence && matchers ? (
    <ButtonLink
      to="/silences/new"
      search={{ m: matchers }}
      size={size}
      variant="default"
      leftSection={<IconBellOff size={15} aria-hidden />}
    >
      {t("alerts.silence")}
    </ButtonLink>
  ) : null;
}

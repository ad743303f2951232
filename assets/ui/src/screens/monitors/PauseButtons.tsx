/** Pauses or resumes monitors at once, and offers the undo. A mixed selection gets both buttons. */
import { Button } from "@mantine/core";
import { IconPlayerPause } from "@tabler/icons-react";
import { useMutation } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { changeMonitors } from "../../api/monitorChanges";
import type { Monitor } from "../../api/monitors";
import { Dialog } from "../../parts/Dialog";
import { ProblemBox } from "../../parts/Problem";
import { useUndo } from "../../parts/useUndo";
import { useMayChangeAll } from "./MonitorActions";

interface PauseButtonsProps {
  monitors: Monitor[];
  size: "xs" | "sm";
  done?: () => void;
}

export function PauseButtons({ monitors, size, done }: PauseButtonsProps) {
  const { t } = useTranslation();
  const undo = useUndo();
  const change = useMutation({
    mutationFn: (action: "pause" | "resume") =>
      changeMonitors({ action, monitors: monitors.map(({ id }) => id) }),
    onSuccess: (written, action) => {
      undo(t(`monitors.done.${action}`, { count: monitors.length }), written);
      done?.();
    },
  });
  if (!useMayChangeAll("pause", monitors)) return null;
  return (
    <>
      {monitors.some(({ state }) => state !== "paused") ? (
        <Button
          size={size}
          variant="default"
          loading={change.isPending}
          leftSection={<IconPlayerPause size={15} aria-hidden />}
          onClick={() => change.mutate("pause")}
        >
          {t("monitors.action.pause")}
        </Button>
      ) : null}
      {monitors.some(({ state }) => state === "paused") ? (
        <Button size={size} loading={change.isPending} onClick={() => change.mutate("resume")}>
          {t("monitors.action.resume")}
        </Button>
      ) : null}
      {change.error ? (
        <Dialog opened title={t(`monitors.action.${change.variables ?? "pause"}`)} close={change.reset}>
          <ProblemBox error={change.error} title={t("review.failed")} />
        </Dialog>
      ) : null}
    </>
  );
}

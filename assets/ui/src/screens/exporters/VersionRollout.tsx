/** A newer version of an exporter on its way to hosts: how far it is, where it fails, and the way to stop it. */
import { Progress, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { type DeploymentAction, steerRenewal } from "../../api/deployments";
import { object } from "../../api/objects";
import { useMayEverywhere } from "../../app/session";
import style from "./Exporters.module.css";
import { RolloutControls } from "./RolloutControls";

/** Somebody who has just added a bundle waits for it. */
const LOOK_MS = 3_000;
const actions: Record<string, DeploymentAction[]> = {
  going: ["stop", "undo"],
  stopped: ["resume", "undo"],
};

export function VersionRollout({ name }: { name: string }) {
  const { t } = useTranslation();
  const may = useMayEverywhere("operator");
  const exporter = useQuery({ ...object("exporter", name), refetchInterval: LOOK_MS });
  const renewal = exporter.data?.observed?.renewal;
  if (!renewal) return null;
  const { version, before, phase, waves, failed } = renewal;
  return (
    <section aria-label={t("exporters.newer.title")}>
      <Text size="sm" role="status">
        {t(`exporters.newer.phase.${phase}`, { version, before, ...waves })}
      </Text>
      {waves ? (
        <Progress
          my={6}
          value={(100 * waves.running) / Math.max(1, waves.total)}
          color={phase === "stopped" ? "red" : "blue"}
          aria-label={t("exporters.newer.progress", { version })}
        />
      ) : null}
      {Object.entries(failed).map(([host, words]) => (
        <div key={host} className={style.error}>
          {t("exporters.newer.failed", { host, words: words || t("exporters.newer.silent") })}
        </div>
      ))}
      {may && actions[phase] ? (
        <RolloutControls
          actions={actions[phase]}
          steer={(action) => steerRenewal(name, action)}
          undoes={t("exporters.newer.undoes", { before })}
        />
      ) : null}
    </section>
  );
}

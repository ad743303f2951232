/** How an exporter comes to more hosts: how far it is, and the way to begin, stop and undo it. */
import { Button, Progress, Text } from "@mantine/core";
import { IconServerCog } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type DeploymentAction, steerDeployment } from "../../api/deployments";
import { object } from "../../api/objects";
import { useMayChange } from "../../app/session";
import { DeployDialog } from "./DeployDialog";
import { RolloutControls } from "./RolloutControls";

/** Somebody who has just begun it waits for it. */
const LOOK_MS = 3_000;
const actions: Record<string, DeploymentAction[]> = {
  going: ["stop", "undo"],
  stopped: ["resume", "undo"],
  done: ["undo"],
};

export function Deployment({ name }: { name: string }) {
  const { t } = useTranslation();
  const may = useMayChange("exporter");
  const exporter = useQuery({ ...object("exporter", name), refetchInterval: LOOK_MS });
  const [dialogOpen, setDialogOpen] = useState(false);
  const deployment = exporter.data?.observed?.deployment;
  return (
    <>
      {deployment ? (
        <div>
          <Text size="sm" role="status">
            {t(`exporters.deploy.phase.${deployment.phase}`, {
              reached: deployment.reached,
              total: deployment.total,
            })}
          </Text>
          <Progress
            my={6}
            value={(100 * deployment.reached) / Math.max(1, deployment.total)}
            color={deployment.phase === "stopped" ? "red" : "blue"}
            aria-label={t("exporters.deploy.progress")}
          />
          {may ? (
            <RolloutControls
              actions={actions[deployment.phase] ?? []}
              steer={(action) => steerDeployment(name, action)}
              undoes={t("exporters.deploy.undoes", { count: deployment.reached })}
            />
          ) : null}
        </div>
      ) : null}
      {may && deployment?.phase !== "going" ? (
        <Button
          my="sm"
          size="sm"
          variant="default"
          leftSection={<IconServerCog size={16} aria-hidden />}
          onClick={() => setDialogOpen(true)}
        >
          {t("exporters.deploy.more")}
        </Button>
      ) : null}
      {dialogOpen ? <DeployDialog name={name} close={() => setDialogOpen(false)} /> : null}
    </>
  );
}

/** The buttons of a rollout in waves: pause, continue, undo. */
import { Button, Group, Stack, Text } from "@mantine/core";
import { IconArrowBackUp, IconPlayerPause, IconPlayerPlay } from "@tabler/icons-react";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { DeploymentAction } from "../../api/deployments";
import { Dialog } from "../../parts/Dialog";
import { ProblemBox } from "../../parts/Problem";

const icons = { stop: IconPlayerPause, resume: IconPlayerPlay, undo: IconArrowBackUp };

interface SteerProps {
  actions: DeploymentAction[];
  steer: (action: DeploymentAction) => Promise<void>;
  /** The effect of undoing on hosts, shown for confirmation. */
  undoes: string;
}

export function RolloutControls({ actions, steer, undoes }: SteerProps) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const [dialogOpen, setDialogOpen] = useState(false);
  const doing = useMutation({
    mutationFn: steer,
    onSettled: () => queries.invalidateQueries({ queryKey: ["exporters"] }),
  });
  return (
    <>
      {doing.error ? <ProblemBox error={doing.error} /> : null}
      <Group gap="xs">
        {actions.map((action) => {
          const Icon = icons[action];
          return (
            <Button
              key={action}
              variant="default"
              size="compact-sm"
              leftSection={<Icon size={15} aria-hidden />}
              loading={doing.isPending && doing.variables === action}
              onClick={() => (action === "undo" ? setDialogOpen(true) : doing.mutate(action))}
            >
              {t(`exporters.deploy.${action}`)}
            </Button>
          );
        })}
      </Group>
      {dialogOpen ? (
        <Dialog opened title={t("exporters.deploy.undo_title")} close={() => setDialogOpen(false)}>
          <Stack gap="md">
            <Text size="sm">{undoes}</Text>
            <Group justify="flex-end">
              <Button variant="default" data-autofocus onClick={() => setDialogOpen(false)}>
                {t("action.cancel")}
              </Button>
              <Button
                onClick={() => {
                  setDialogOpen(false);
                  doing.mutate("undo");
                }}
              >
                {t("exporters.deploy.undo")}
              </Button>
            </Group>
          </Stack>
        </Dialog>
      ) : null}
    </>
  );
}

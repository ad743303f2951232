/** A cluster upgrade: each node's progress, what it waits for, aborting and rolling back. */
import { Button, Group, Stack, Text } from "@mantine/core";
import {
  IconArrowBackUp,
  IconCircleCheck,
  IconCircleX,
  IconLoader,
  IconPlayerStop,
  type TablerIcon,
} from "@tabler/icons-react";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { returnToBefore, stopUpgrade, type UpgradePlan, type UpgradeStep, upgrade } from "../../api/upgrade";
import { useMayEverywhere } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { Chip, type Tone } from "../../parts/Chip";
import { Dialog } from "../../parts/Dialog";
import { ProblemBox } from "../../parts/Problem";
import { useProblemText } from "../../parts/problemText";
import { Table } from "../../parts/Table";
import { useNow } from "../../parts/time";
import { isShown } from "./upgrade";

const looks: Record<UpgradeStep, [Tone, TablerIcon]> = {
  preparing: ["pending", IconLoader],
  ready: ["muted", IconCircleCheck],
  exchanging: ["info", IconLoader],
  done: ["ok", IconCircleCheck],
  refused: ["critical", IconCircleX],
  returned: ["critical", IconArrowBackUp],
};

export function Upgrade() {
  const { t } = useTranslation();
  const { data } = useQuery(upgrade());
  const now = useNow();
  const plan = data?.plan;
  if (!plan || !isShown(plan, now)) return null;
  const { version } = plan.to;
  const title = t(plan.rehearsal ? "cluster.upgrade.rehearsal" : "cluster.upgrade.title", { version });
  return (
    <Card
      title={title}
      note={
        <>
          {t(`cluster.upgrade.state.${plan.state}`)}
          {" · "}
          <Ago at={plan.since} />
        </>
      }
      action={<Actions plan={plan} back={data.back?.version} />}
      flush
    >
      <Stack gap={0}>
        <Progress plan={plan} />
        <Table
          label={title}
          head={
            <tr>
              <th>{t("cluster.column.node")}</th>
              <th>{t("cluster.column.state")}</th>
              <th>{t("cluster.column.message")}</th>
            </tr>
          }
        >
          {plan.nodes.map(({ id, name, state, why }) => {
            const [tone, icon] = looks[state];
            return (
              <tr key={id}>
                <td data-nowrap>{name}</td>
                <td data-nowrap>
                  <Chip tone={tone} icon={icon} text={t(`cluster.upgrade.node.${state}`)} />
                </td>
                <td>{why}</td>
              </tr>
            );
          })}
        </Table>
      </Stack>
    </Card>
  );
}

/** What it waits for, or what has stopped it; screen readers hear it as it changes. */
function Progress({ plan }: { plan: UpgradePlan }) {
  const { t } = useTranslation();
  const { waits, why } = plan;
  const text = waits
    ? t(`cluster.upgrade.waits.${waits.on}`, { node: waits.node, program: waits.program ?? "" })
    : why;
  if (!text) return null;
  return (
    <Text size="sm" role="status" px="md" py="xs">
      {text}
    </Text>
  );
}

function Actions({ plan, back }: { plan: UpgradePlan; back: string | undefined }) {
  const { t } = useTranslation();
  const may = useMayEverywhere("admin");
  const [dialogOpen, setDialogOpen] = useState(false);
  const queries = useQueryClient();
  const stop = useMutation({
    mutationFn: stopUpgrade,
    onSettled: () => queries.invalidateQueries({ queryKey: ["upgrade"] }),
  });
  const problem = useProblemText(stop.error);
  if (!may) return null;
  return (
    <Group gap="xs">
      {stop.error ? <div role="alert">{problem}</div> : null}
      {plan.state === "done" ? null : (
        <Button
          size="xs"
          variant="default"
          loading={stop.isPending}
          leftSection={plan.state === "running" ? <IconPlayerStop size={15} aria-hidden /> : null}
          onClick={() => stop.mutate()}
        >
          {t(plan.state === "running" ? "cluster.upgrade.stop" : "cluster.fault_dismiss")}
        </Button>
      )}
      {back ? (
        <Button
          size="xs"
          variant="default"
          leftSection={<IconArrowBackUp size={15} aria-hidden />}
          onClick={() => setDialogOpen(true)}
        >
          {t("cluster.upgrade.back", { version: back })}
        </Button>
      ) : null}
      {dialogOpen && back ? <GoBack version={back} close={() => setDialogOpen(false)} /> : null}
    </Group>
  );
}

function GoBack({ version, close }: { version: string; close: () => void }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const back = useMutation({
    mutationFn: returnToBefore,
    onSuccess: close,
    onSettled: () => queries.invalidateQueries({ queryKey: ["upgrade"] }),
  });
  return (
    <Dialog opened title={t("cluster.upgrade.back_title", { version })} close={close} size={480}>
      <Stack gap="sm">
        {back.error ? <ProblemBox error={back.error} /> : null}
        <Text size="sm">{t("cluster.upgrade.back_text")}</Text>
        <Group justify="flex-end">
          <Button variant="default" data-autofocus onClick={close}>
            {t("action.cancel")}
          </Button>
          <Button loading={back.isPending} onClick={() => back.mutate()}>
            {t("cluster.upgrade.back", { version })}
          </Button>
        </Group>
      </Stack>
    </Dialog>
  );
}

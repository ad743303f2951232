/** An upgrade that is not finished: what the step that waits brings and ends, and taking it. */
import { Alert, Button, Group, List, Stack, Text } from "@mantine/core";
import { IconStairsUp } from "@tabler/icons-react";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { confirmLevel, level } from "../../api/members";
import type { LevelStep } from "../../api/types";
import { useMayEverywhere } from "../../app/session";
import { Card } from "../../parts/Card";
import { Dialog } from "../../parts/Dialog";
import { useKindWords } from "../../parts/kindWords";
import { ProblemBox } from "../../parts/Problem";
import { Until } from "../../parts/Until";

export function Level() {
  const { t } = useTranslation();
  const may = useMayEverywhere("admin");
  const [dialogOpen, setDialogOpen] = useState(false);
  const { data } = useQuery(level());
  if (!data?.next) return null;
  const { next } = data;
  return (
    <Card
      title={t("cluster.level.title")}
      note={t("cluster.level.note", { from: data.level, to: next.level })}
      action={
        may ? (
          <Button
            size="xs"
            disabled={next.behind.length > 0}
            leftSection={<IconStairsUp size={15} aria-hidden />}
            onClick={() => setDialogOpen(true)}
          >
            {t("cluster.level.confirm")}
          </Button>
        ) : null
      }
    >
      <Stack gap="xs">
        <Text size="sm">{t("cluster.level.lead")}</Text>
        <Step step={next} />
        <When step={next} />
      </Stack>
      {dialogOpen ? <Confirm step={next} close={() => setDialogOpen(false)} /> : null}
    </Card>
  );
}

function Step({ step }: { step: LevelStep }) {
  const { t } = useTranslation();
  const { word } = useKindWords();
  return (
    <List size="sm" spacing={4}>
      {step.kinds.length > 0 ? (
        <List.Item>{t("cluster.level.kinds", { kinds: step.kinds.map(word).join(", ") })}</List.Item>
      ) : null}
      {step.fields.length > 0 ? (
        <List.Item>{t("cluster.level.fields", { fields: step.fields.join(", ") })}</List.Item>
      ) : null}
      <List.Item>{t("cluster.level.ends")}</List.Item>
    </List>
  );
}

function When({ step }: { step: LevelStep }) {
  const { t } = useTranslation();
  if (step.behind.length > 0) {
    const nodes = step.behind.map(({ name, level }) =>
      level === null || level === undefined
        ? t("cluster.level.silent", { name })
        : t("cluster.level.older", { name }),
    );
    return <Text size="sm">{t("cluster.level.waits", { nodes: nodes.join(", ") })}</Text>;
  }
  return (
    <Text size="sm">
      {step.rises ? (
        <>
          {t("cluster.level.rises")} <Until at={step.rises} />
        </>
      ) : (
        t("cluster.level.only")
      )}
    </Text>
  );
}

function Confirm({ step, close }: { step: LevelStep; close: () => void }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const confirm = useMutation({
    mutationFn: () => confirmLevel(step.level),
    onSuccess: close,
    onSettled: () => queries.invalidateQueries({ queryKey: ["level"] }),
  });
  return (
    <Dialog opened title={t("cluster.level.confirm_title")} close={close} size={520}>
      <Stack gap="sm">
        {confirm.error ? <ProblemBox error={confirm.error} /> : null}
        <Alert color="yellow" variant="outline">
          {t("cluster.level.confirm_text")}
        </Alert>
        <Step step={step} />
        <Group justify="flex-end">
          <Button variant="default" data-autofocus onClick={close}>
            {t("action.cancel")}
          </Button>
          <Button loading={confirm.isPending} onClick={() => confirm.mutate()}>
            {t("cluster.level.confirm")}
          </Button>
        </Group>
      </Stack>
    </Dialog>
  );
}

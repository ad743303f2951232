/** A source's last result and its effect; a withheld list can be accepted here. */
import { Alert, Button, Group, List, Text } from "@mantine/core";
import { IconHandStop, IconRefresh } from "@tabler/icons-react";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { observedSources, pullSource } from "../../api/sources";
import { useMayChange } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { Facts } from "../../parts/Facts";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { StateChip } from "./StateChip";

/** Polled quickly, since a user who just changed the source is waiting. */
const LOOK_MS = 2_000;

export function LastPull({ name }: { name: string }) {
  const { t } = useTranslation();
  const queries = useQueryClient();
  const may = useMayChange("source");
  const observed = useQuery({ ...observedSources(), refetchInterval: LOOK_MS });
  const seen = observed.data?.find((source) => source.name === name);
  const pull = useMutation({
    mutationFn: (letPass: boolean) => pullSource(name, letPass),
    onSettled: () => queries.invalidateQueries({ queryKey: ["sources", "observed"] }),
  });
  const count = seen?.would_remove ?? 0;
  return (
    <>
      <Stale query={observed} title={t("sources.failed")} />
      <Group gap="sm" mb="sm">
        {observed.data ? <StateChip state={seen?.state ?? "unknown"} /> : null}
        {may ? (
          <Button
            size="xs"
            variant="default"
            loading={pull.isPending && !pull.variables}
            leftSection={<IconRefresh size={15} aria-hidden />}
            onClick={() => pull.mutate(false)}
          >
            {t("sources.pull")}
          </Button>
        ) : null}
      </Group>
      {count > 0 ? (
        <Alert
          color="yellow"
          icon={<IconHandStop size={18} aria-hidden />}
          title={t("sources.held", { count })}
        >
          <Text size="sm">{t("sources.held_text")}</Text>
          {may ? (
            <Button
              size="xs"
              mt="xs"
              color="red"
              loading={pull.isPending && pull.variables}
              onClick={() => pull.mutate(true)}
            >
              {t("sources.let_pass", { count })}
            </Button>
          ) : null}
        </Alert>
      ) : null}
      {seen?.errors.map((error) => (
        <Text key={error} size="sm" c="var(--wk-critical)">
          {error}
        </Text>
      ))}
      {seen && seen.notes.length > 0 ? (
        <Text component="div" size="sm" c="dimmed">
          {t("sources.notes")}
          <List size="sm">
            {seen.notes.map((note) => (
              <List.Item key={note}>{note}</List.Item>
            ))}
          </List>
        </Text>
      ) : null}
      {pull.error ? <ProblemBox error={pull.error} title={t("sources.not_asked")} /> : null}
      {seen?.at ? (
        <Facts
          facts={[
            [t("sources.asked"), <Ago key="at" at={seen.at} focusable />],
            [t("sources.found"), String(seen.found)],
            [
              t("sources.changed"),
              seen.changed_at ? (
                <span key="changed">
                  <Ago at={seen.changed_at} />
                  {` · ${t("sources.changes", { added: seen.added, changed: seen.changed, removed: seen.removed })}`}
                </span>
              ) : (
                "–"
              ),
            ],
          ]}
        />
      ) : null}
      {seen && seen.stays > 0 ? <Text size="sm">{t("sources.stays", { count: seen.stays })}</Text> : null}
    </>
  );
}

/** Tests a storage location and shows each step's result. */
import { Button, List, Stack, Text } from "@mantine/core";
import { IconCircleCheck, IconCircleX, IconClock, IconPlugConnected } from "@tabler/icons-react";
import { useMutation } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { tryPlace } from "../../api/longTerm";
import { Chip } from "../../parts/Chip";
import { ProblemBox } from "../../parts/Problem";
import type { Place } from "./storageDraft";

const looks = {
  good: ["ok", IconCircleCheck],
  slow: ["warning", IconClock],
  bad: ["critical", IconCircleX],
} as const;

interface TryStorageProps {
  /** `undefined` tests the declared one. */
  place?: Place;
  /** Validates the form before the test. */
  settle?: () => boolean;
}

export function TryStorage({ place, settle }: TryStorageProps) {
  const { t } = useTranslation();
  const draft = JSON.stringify(place ?? null);
  const trial = useMutation({ mutationFn: (text: string) => tryPlace(JSON.parse(text)) });
  // A result for an earlier draft is not shown.
  const steps = trial.variables === draft ? (trial.data?.steps ?? []) : [];
  return (
    <Stack gap="xs" align="flex-start">
      <Button
        variant="default"
        size={place ? "sm" : "xs"}
        loading={trial.isPending}
        leftSection={<IconPlugConnected size={16} aria-hidden />}
        onClick={() => (settle?.() ?? true) && trial.mutate(draft)}
      >
        {t("cluster.storage.try")}
      </Button>
      {trial.error ? <ProblemBox error={trial.error} /> : null}
      <div role="status">
        {steps.length === 0 ? null : (
          <List size="sm" spacing={6} listStyleType="none">
            {steps.map(({ step, went, why }) => (
              <List.Item key={step}>
                <Chip tone={looks[went][0]} icon={looks[went][1]} text={t(`cluster.storage.went.${went}`)} />{" "}
                {t(`cluster.storage.step.${step}`)}
                {why === "" ? null : (
                  <Text size="sm" style={{ overflowWrap: "anywhere" }}>
                    {why}
                  </Text>
                )}
              </List.Item>
            ))}
          </List>
        )}
      </div>
    </Stack>
  );
}

/** "Why was nobody notified?": traces an alert's route from its labels and a time. */
import { List, Stack, TagsInput, Text, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { IconCircleCheck, IconCircleX, IconQuestionMark, type TablerIcon } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type TraceStep, why } from "../../api/deliveryTrace";
import { Ago } from "../../parts/Ago";
import { Row } from "../../parts/form/Row";
import { ProblemBox } from "../../parts/Problem";

const icons: Record<TraceStep["verdict"], TablerIcon> = {
  passed: IconCircleCheck,
  stopped: IconCircleX,
  unknown: IconQuestionMark,
};

export function DeliveryTraceForm() {
  const { t } = useTranslation();
  const [texts, setTexts] = useState<string[]>([]);
  const [at, setAt] = useState("");
  const request = {
    labels: Object.fromEntries(texts.map(labelOf)),
    ...(at === "" ? {} : { at: new Date(at).toISOString() }),
  };
  const [question] = useDebouncedValue(JSON.stringify(request), 300);
  const query = useQuery(why(JSON.parse(question)));
  const response = texts.length === 0 ? undefined : query.data;
  return (
    <Stack gap="sm">
      <Row>
        <TagsInput
          label={t("notifications.why.labels")}
          placeholder={texts.length === 0 ? "alertname=DiskFull" : ""}
          value={texts}
          onChange={(all) => setTexts(all.filter((text) => /^[A-Za-z_]\w*=/.test(text)))}
          splitChars={[",", "\n"]}
          acceptValueOnBlur
        />
        <TextInput
          type="datetime-local"
          label={t("notifications.why.at")}
          value={at}
          onChange={(event) => setAt(event.currentTarget.value)}
        />
      </Row>
      <div aria-live="polite">
        {query.error ? (
          <ProblemBox error={query.error} title={t("notifications.why.failed")} />
        ) : response ? (
          <>
            <b>{t(`notifications.why.notified.${notifiedOf(response.notified)}`)}</b>
            <List size="sm" mt="xs" spacing={4}>
              {response.steps.map((step, place) => (
                // biome-ignore lint/suspicious/noArrayIndexKey: stages have an order and no other identity
                <Stage key={place} step={step} />
              ))}
            </List>
          </>
        ) : null}
      </div>
    </Stack>
  );
}

function Stage({ step }: { step: TraceStep }) {
  const { t } = useTranslation();
  const { what, verdict, at, name, more } = step;
  const Icon = icons[verdict];
  return (
    <List.Item icon={<Icon size={16} role="img" aria-label={t(`notifications.why.verdict.${verdict}`)} />}>
      {t(`notifications.why.step.${what}`, { name, more })}
      {at ? (
        <Text span size="xs" c="dimmed" ml={6}>
          <Ago at={at} />
        </Text>
      ) : null}
    </List.Item>
  );
}

function notifiedOf(notified: boolean | null | undefined): "yes" | "no" | "unknown" {
  if (notified === true) return "yes";
  return notified === false ? "no" : "unknown";
}

function labelOf(text: string): [string, string] {
  const at = text.indexOf("=");
  const value = text.slice(at + 1).trim();
  return [text.slice(0, at).trim(), value.replace(/^"(.*)"$/, "$1")];
}

/** "Who gets this?", the escalation step, and what other policies make of them. */
import { Group, Stack, Text, TextInput } from "@mantine/core";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type Choice, DEFAULT, type RecipientRoute, recipientChoice } from "../../api/recipients";
import { Stale } from "../../parts/Stale";
import { RecipientSelect } from "./RecipientSelect";
import { Result } from "./Result";
import { effectOf, routeWords } from "./words";

interface ChoiceFieldProps {
  subject: string;
  project: string;
  /** `undefined` shows the stored choice. */
  edited: Choice | undefined;
  change: (choice: Choice) => void;
}

export default function ChoiceField({ subject, project, edited, change }: ChoiceFieldProps) {
  const { t } = useTranslation();
  const query = useQuery({ ...recipientChoice(subject, project), placeholderData: keepPreviousData });
  const { data } = query;
  if (!data) return <Stale query={query} title={t("recipients.failed")} />;
  if (!data.choice) return <Result of={data} />;
  const choice = edited ?? data.choice;
  const lacksProject = data.subject === "" && project === "";
  const routes = routeWords(t, data.inherited).join("; ");
  const ifEmpty = lacksProject
    ? t(subject === "project" ? "recipients.as_default" : "recipients.as_project")
    : t("recipients.if_empty", { routes });
  return (
    <Stack gap="xs">
      <RecipientSelect
        label={t("recipients.question")}
        field={{ description: subject === DEFAULT ? t("recipients.default_help") : ifEmpty }}
        project={data.project}
        value={choice.first}
        change={(first) => change({ ...choice, first, next: first.length > 0 ? choice.next : [] })}
      />
      {choice.first.length > 0 && subject !== DEFAULT ? (
        <>
          <Minutes value={choice.minutes} change={(minutes) => change({ ...choice, minutes })} />
          <RecipientSelect
            isSecondary
            label={t("recipients.next")}
            project={data.project}
            value={choice.next}
            change={(next) => change({ ...choice, next })}
          />
          {lacksProject ? null : <Effect inherited={data.inherited} />}
        </>
      ) : null}
      {data.n_monitors > 1 ? <Text size="sm">{t("recipients.together", { n: data.n_monitors })}</Text> : null}
    </Stack>
  );
}

/** Returns to the last valid number when it loses the focus. */
function Minutes({ value, change }: { value: number; change: (minutes: number) => void }) {
  const { t } = useTranslation();
  const [typed, setTyped] = useState<string>();
  return (
    <Group gap="xs" fz="sm">
      {t("recipients.within")}
      <TextInput
        aria-label={t("recipients.minutes_label")}
        inputMode="numeric"
        w={64}
        value={typed ?? value}
        onBlur={() => setTyped(undefined)}
        onChange={({ currentTarget: { value: text } }) => {
          setTyped(text);
          if (/^[1-9]\d{0,3}$/.test(text)) change(Number(text));
        }}
      />
      {t("recipients.minutes")}
    </Group>
  );
}

function Effect({ inherited }: { inherited: RecipientRoute[] }) {
  const { t } = useTranslation();
  const effect = effectOf(inherited);
  const shown = (["overridden", "except", "also", "replaced"] as const).filter((it) => effect[it].length > 0);
  return shown.map((what) => {
    const isWarning = what !== "also" && effect[what].some(({ origin }) => origin === "policy");
    return (
      <Text key={what} size="sm" c={isWarning ? "var(--wk-warning)" : "dimmed"}>
        {t(`recipients.effect.${what}`, { routes: routeWords(t, effect[what]).join("; ") })}
      </Text>
    );
  });
}

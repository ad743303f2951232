/** Any number of date ranges in which somebody takes over or is away. */
import { Stack, Text, TextInput } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { ObjectSelect } from "../../parts/form/inputs";
import { Row } from "../../parts/form/Row";
import { AddRow, RemoveRow } from "../../parts/form/RowButtons";
import { type DaysDraft, emptyDays } from "./draft";

interface DaysFieldsProps {
  what: "swaps" | "away";
  days: DaysDraft[];
  change: (days: DaysDraft[]) => void;
  error: string | undefined;
}

export function DaysFields({ what, days, change, error }: DaysFieldsProps) {
  const { t } = useTranslation();
  const put = (id: number, part: Partial<DaysDraft>) =>
    change(days.map((each) => (each.id === id ? { ...each, ...part } : each)));
  return (
    <Stack gap="xs" role="group" aria-label={t(`oncall.days_title.${what}`)}>
      <Text size="sm" fw={500}>
        {t(`oncall.days_title.${what}`)}
      </Text>
      <Text size="xs" c={error ? "var(--mantine-color-error)" : "dimmed"} role={error ? "alert" : undefined}>
        {error ?? t(`oncall.days_help.${what}`)}
      </Text>
      {days.map(({ id, contact, from, to, fromTime, toTime }, at) => (
        <Stack key={id} gap={4}>
          <Row>
            <ObjectSelect
              kind="contact"
              label={t("oncall.who")}
              value={contact}
              change={(contact) => put(id, { contact })}
            />
            <TextInput
              type="date"
              label={t("oncall.from")}
              value={from}
              onChange={({ currentTarget: { value } }) => put(id, { from: value })}
              withAsterisk
            />
            <TextInput
              type="date"
              label={t("oncall.to")}
              value={to}
              min={from}
              onChange={({ currentTarget: { value } }) => put(id, { to: value })}
              rightSection={
                <RemoveRow
                  label={t("oncall.remove", { number: at + 1 })}
                  remove={() => change(days.filter((each) => each.id !== id))}
                />
              }
            />
          </Row>
          <Row>
            <TextInput
              type="time"
              label={t("oncall.from_time")}
              value={fromTime}
              onChange={({ currentTarget: { value } }) => put(id, { fromTime: value })}
            />
            <TextInput
              type="time"
              label={t("oncall.to_time")}
              value={toTime}
              onChange={({ currentTarget: { value } }) => put(id, { toTime: value })}
            />
          </Row>
        </Stack>
      ))}
      <AddRow add={() => change([...days, emptyDays()])}>{t(`oncall.days_add.${what}`)}</AddRow>
    </Stack>
  );
}

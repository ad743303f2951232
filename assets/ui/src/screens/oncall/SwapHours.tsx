/** Gives some hours of a day to another contact. */
import { Stack, Text, TextInput } from "@mantine/core";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { replace } from "../../api/changes";
import type { OnCallDay, RotationResource } from "../../api/onCall";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { ObjectSelect } from "../../parts/form/inputs";
import { Row } from "../../parts/form/Row";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";
import { withHoursSwapped } from "./swap";

interface SwapHoursProps {
  object: RotationResource;
  day: OnCallDay;
  weekday: string;
  close: () => void;
}

export function SwapHours({ object, day, weekday, close }: SwapHoursProps) {
  const { t } = useTranslation();
  const { kind, name, labels, spec, revision } = object;
  const [contact, setContact] = useState(spec.contacts.find((each) => each !== day.contact) ?? "");
  const [from, setFrom] = useState("18:00");
  const [to, setTo] = useState("22:00");
  const { save, busy, error } = useSave();
  const submit = (event: FormEvent) => {
    event.preventDefault();
    const message = t("oncall.hours_swapped", { day: weekday, from, to });
    const document = { kind, name, labels, spec: withHoursSwapped(spec, day.date, contact, from, to) };
    void save(message, () => replace("rotations", document, revision, message), close);
  };
  return (
    <Dialog opened title={t("oncall.hours_title", { day: weekday })} close={close}>
      <form onSubmit={submit}>
        <Stack gap="sm">
          <ObjectSelect kind="contact" label={t("oncall.who")} value={contact} change={setContact} />
          <Row>
            <TextInput
              type="time"
              label={t("oncall.from")}
              value={from}
              onChange={({ currentTarget }) => setFrom(currentTarget.value)}
            />
            <TextInput
              type="time"
              label={t("oncall.hours_to")}
              value={to}
              onChange={({ currentTarget }) => setTo(currentTarget.value)}
            />
          </Row>
          <Text size="xs" c="dimmed">
            {t("oncall.hours_zone", { zone: spec.zone || "UTC" })}
          </Text>
          {error ? <ProblemBox error={error} title={t("oncall.failed")} /> : null}
          <FormButtons cancel={close} loading={busy} disabled={[contact, from, to].includes("")}>
            {t("oncall.hours_save")}
          </FormButtons>
        </Stack>
      </form>
    </Dialog>
  );
}

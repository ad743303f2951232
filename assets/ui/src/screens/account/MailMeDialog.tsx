/** One's own subscriptions and addresses. */
import { Checkbox, Radio, Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { FormEvent } from "react";
import { useTranslation } from "react-i18next";
import { type ContactDetails, type OwnContact, ownContact, setOwnContact } from "../../api/people";
import { known } from "../../app/i18n";
import { Dialog } from "../../parts/Dialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { first, isMail } from "../../parts/form/rules";
import { useFields } from "../../parts/form/useFields";
import { Loading } from "../../parts/Loading";
import { ProblemBox } from "../../parts/Problem";
import { Stale } from "../../parts/Stale";
import { useSave } from "../../parts/useSave";
import { AddressFields } from "../people/AddressFields";
import { Unreachable } from "../people/Unreachable";

const choices = {
  alerts: ["critical", "unacknowledged", "none"],
  report: ["weekly", "monthly", "none"],
} as const;

export default function MailMeDialog({ close }: { close: () => void }) {
  const { t } = useTranslation();
  // Saving replaces all fields, so the form must not start with cached ones.
  const query = useQuery({ ...ownContact(), refetchOnMount: "always" });
  return (
    <Dialog opened title={t("action.mail_me")} close={close} size={620}>
      <Stale query={query} title={t("form.one_failed")} />
      {query.isFetchedAfterMount ? query.data && <Form own={query.data} close={close} /> : <Loading />}
    </Dialog>
  );
}

function Form({ own, close }: { own: OwnContact; close: () => void }) {
  const { t, i18n } = useTranslation();
  const { save, busy, error } = useSave();
  const fields = useFields<ContactDetails>(own.details, ({ mail, subscriptions: it }) => ({
    mail: first(
      [mail !== "" || !(it.alerts || it.report || it.daily_summary), "required"],
      [mail === "" || isMail(mail), "mail"],
    ),
  }));
  const subscriptions = { ...fields.draft.subscriptions, language: known(i18n.language) };
  const subscribe = (change: object) => fields.set({ subscriptions: { ...subscriptions, ...change } });
  const write = async () => {
    await setOwnContact({ ...fields.draft, subscriptions });
    return { revision: undefined };
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (fields.settle()) void save(t("people.mail_me.saved"), write, close);
  };
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md">
        {own.has_mail_channel ? null : <Unreachable person={{ title: "", unreachable: "no_mail_channel" }} />}
        <Text size="sm">{t("people.mail_me.lead")}</Text>
        {(["alerts", "report"] as const).map((name) => (
          <Radio.Group
            key={name}
            label={t(`people.mail_me.${name}`)}
            value={subscriptions[name] ?? "none"}
            onChange={(value) => subscribe({ [name]: value === "none" ? null : value })}
          >
            {choices[name].map((value) => (
              <Radio key={value} value={value} label={t(`people.mail_me.${value}`)} mt="xs" />
            ))}
          </Radio.Group>
        ))}
        <Checkbox
          label={t("people.mail_me.summary")}
          checked={subscriptions.daily_summary ?? false}
          onChange={({ currentTarget: { checked } }) => subscribe({ daily_summary: checked })}
        />
        <AddressFields fields={fields} />
        {error ? <ProblemBox error={error} /> : null}
        <FormButtons cancel={close} loading={busy} />
      </Stack>
    </form>
  );
}

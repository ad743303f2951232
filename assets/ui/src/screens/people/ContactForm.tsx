/** A contact: a person, where to reach them, and when to leave them in peace. */
import { Autocomplete, Select, TextInput } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Objects } from "../../api/objects";
import type { QuietHours } from "../../api/onCall";
import { Editor } from "../../parts/form/Editor";
import { ObjectsSelect } from "../../parts/form/inputs";
import { Row } from "../../parts/form/Row";
import { first, isMail, isName } from "../../parts/form/rules";
import { TextField } from "../../parts/form/TextField";
import { type Faults, useFields } from "../../parts/form/useFields";
import { UpcomingShifts } from "../../parts/UpcomingShifts";
import { ownZone, zones } from "../../parts/zones";

interface Draft {
  name: string;
  title: string;
  mail: string;
  phone: string;
  channels: string[];
  /** Both empty = there are no quiet hours. */
  from: string;
  to: string;
  zone: string;
  up_to: NonNullable<QuietHours["up_to"]>;
}

const severities = ["info", "warning", "critical"] as const;

const faultsOf = ({ name, mail, from, to }: Draft): Faults<Draft> => ({
  name: first([name !== "", "required"], [isName(name), "name"]),
  mail: first([mail === "" || isMail(mail), "mail"]),
  from: first([from !== "" || to === "", "required"]),
  to: first([to !== "" || from === "", "required"]),
});

interface ContactFormProps {
  existing: Objects["contact"] | undefined;
  close: () => void;
}

export function ContactForm({ existing, close }: ContactFormProps) {
  const { t } = useTranslation();
  const spec = existing?.spec;
  const quiet = spec?.quiet_hours;
  const [start] = useState<Draft>(() => ({
    name: existing?.name ?? "",
    title: spec?.title ?? "",
    mail: spec?.mail ?? "",
    phone: spec?.phone ?? "",
    channels: spec?.channels ?? [],
    from: quiet?.from ?? "",
    to: quiet?.to ?? "",
    zone: quiet ? (quiet.zone ?? "UTC") : ownZone(),
    up_to: quiet?.up_to ?? "warning",
  }));
  const fields = useFields(start, faultsOf);
  const { draft, set, field } = fields;
  const entered = { title: draft.title.trim(), mail: draft.mail, phone: draft.phone };
  const { from, to, zone, up_to } = draft;
  return (
    <Editor
      kind="contact"
      existing={existing}
      fields={fields}
      document={{
        kind: "contact",
        name: draft.name,
        labels: existing?.labels ?? {},
        spec: {
          ...Object.fromEntries(Object.entries(entered).filter(([, value]) => value !== "")),
          ...(draft.channels.length === 0 ? {} : { channels: draft.channels }),
          ...(from === "" ? {} : { quiet_hours: { from, to, zone, up_to } }),
        },
      }}
      close={close}
    >
      <TextInput
        {...field("mail", t("people.contact.mail_help"))}
        type="email"
        label={t("people.contact.mail")}
        value={draft.mail}
        onChange={({ currentTarget: { value } }) => set({ mail: value.trim() })}
      />
      <TextInput
        {...field("phone", t("people.contact.phone_help"))}
        type="tel"
        label={t("people.contact.phone")}
        value={draft.phone}
        onChange={({ currentTarget: { value } }) => set({ phone: value.trim() })}
      />
      <ObjectsSelect
        kind="channel"
        label={t("people.contact.channels")}
        value={draft.channels}
        change={(channels) => set({ channels })}
        field={field("channels", t("people.contact.channels_help"))}
      />
      <Row>
        <TextField
          fields={fields}
          name="from"
          help={t("people.contact.quiet_help")}
          type="time"
          label={t("people.contact.quiet_from")}
        />
        <TextField fields={fields} name="to" type="time" label={t("people.contact.quiet_to")} />
      </Row>
      {from === "" && to === "" ? null : (
        <Row>
          <Select
            label={t("people.contact.up_to")}
            data={severities.map((value) => ({ value, label: t(`people.contact.waits.${value}`) }))}
            value={up_to}
            onChange={(value) => set({ up_to: severities.find((each) => each === value) ?? "warning" })}
            allowDeselect={false}
          />
          <Autocomplete
            label={t("people.contact.zone")}
            data={zones()}
            limit={50}
            value={zone}
            onChange={(value) => set({ zone: value })}
          />
        </Row>
      )}
      {existing ? <UpcomingShifts contact={existing.name} /> : null}
    </Editor>
  );
}

/** A receiver: the people and channels that get every notification sent to it. */
import { Group } from "@mantine/core";
import { lazy, useState } from "react";
import { useTranslation } from "react-i18next";
import { type Objects, titleOf } from "../../api/objects";
import { useMayChange, useMayChangeShared } from "../../app/session";
import { Fold } from "../../parts/Fold";
import { AddInline } from "../../parts/form/AddInline";
import { Editor } from "../../parts/form/Editor";
import { ObjectSelect, ObjectsSelect } from "../../parts/form/inputs";
import { OwnerField, useOwner } from "../../parts/form/OwnerField";
import { first, isName, ownerFault } from "../../parts/form/rules";
import { type Faults, useFields } from "../../parts/form/useFields";
import { TextLink } from "../../parts/links";
import { TestButton } from "../../parts/TestButton";
import { OwnText } from "./OwnText";

const ChannelForm = lazy(async () => ({
  default: (await import("../channels/ChannelForm")).ChannelFormInside,
}));

interface Draft {
  name: string;
  title: string;
  /** None = it is shared. */
  project: string;
  contacts: string[];
  teams: string[];
  channels: string[];
  /** Used when one of the channels fails. */
  fallback: string[];
  /** A rotation whose person on call is also notified; may be empty. */
  rotation: string;
  /** The message template; may be empty. */
  template: string;
}

/** Fields that the form does not show are preserved. */
const shown = ["title", "project", "contacts", "teams", "channels", "fallback", "rotation", "template"];

const faultsOf = ({ name, contacts, teams, channels, rotation }: Draft): Faults<Draft> => ({
  name: first([name !== "", "required"], [isName(name), "name"]),
  contacts: first([[...contacts, ...teams, ...channels, rotation].some(Boolean), "required"]),
});

interface ReceiverFormProps {
  existing: Objects["receiver"] | undefined;
  /** Receives the saved receiver's name. */
  close: (name?: string) => void;
}

export function ReceiverForm({ existing, close }: ReceiverFormProps) {
  const { t } = useTranslation();
  const [owner, shared] = [useOwner("receiver"), useMayChangeShared("receiver")];
  const [start] = useState<Draft>(() => ({
    name: existing?.name ?? "",
    title: existing?.spec.title ?? "",
    project: existing ? (existing.spec.project ?? "") : owner,
    contacts: existing?.spec.contacts ?? [],
    teams: existing?.spec.teams ?? [],
    channels: existing?.spec.channels ?? [],
    fallback: existing?.spec.fallback ?? [],
    rotation: existing?.spec.rotation ?? "",
    template: existing?.spec.template ?? "",
  }));
  const fields = useFields<Draft>(start, (draft) => ({
    ...faultsOf(draft),
    project: ownerFault(draft, shared),
  }));
  const { draft, set, field } = fields;
  const may = useMayChange("channel");
  return (
    <Editor
      kind="receiver"
      existing={existing}
      fields={fields}
      document={{
        kind: "receiver",
        name: draft.name,
        labels: existing?.labels ?? {},
        spec: {
          ...Object.fromEntries(
            Object.entries(existing?.spec ?? {}).filter(([field]) => !shown.includes(field)),
          ),
          ...(draft.title.trim() === "" ? {} : { title: draft.title.trim() }),
          ...(draft.project === "" ? {} : { project: draft.project }),
          ...(draft.contacts.length === 0 ? {} : { contacts: draft.contacts }),
          ...(draft.teams.length === 0 ? {} : { teams: draft.teams }),
          channels: draft.channels,
          ...(draft.fallback.length === 0 ? {} : { fallback: draft.fallback }),
          ...(draft.rotation === "" ? {} : { rotation: draft.rotation }),
          ...(draft.template.trim() === "" ? {} : { template: draft.template }),
        },
      }}
      close={close}
    >
      <OwnerField
        kind="receiver"
        value={draft.project}
        change={(project) => set({ project })}
        field={field}
      />
      <ObjectsSelect
        kind="contact"
        label={t("people.title")}
        value={draft.contacts}
        change={(contacts) => set({ contacts })}
        field={field("contacts", t("people.receiver.contacts_help"))}
      />
      <ObjectsSelect kind="team" label={t("people.tab.teams")} value={draft.teams} change={(teams) => set({ teams })} />
      <ObjectsSelect
        kind="channel"
        label={t("people.receiver.channels")}
        value={draft.channels}
        change={(channels) => set({ channels })}
        field={field("channels", t("people.receiver.channels_help"))}
        placeholder={t("form.choose")}
      />
      <ObjectsSelect
        kind="channel"
        label={t("people.receiver.fallback")}
        value={draft.fallback}
        change={(fallback) => set({ fallback })}
        field={field("fallback", t("people.receiver.fallback_help"))}
        placeholder={t("form.choose")}
      />
      <ObjectSelect
        kind="rotation"
        label={t("people.receiver.rotation")}
        value={draft.rotation}
        change={(rotation) => set({ rotation })}
        field={field("rotation", t("people.receiver.rotation_help"))}
        optional
      />
      <Fold title={t("people.receiver.own_text")} open={start.template !== ""}>
        <OwnText
          receiver={existing?.name}
          value={draft.template}
          change={(template) => set({ template })}
          field={field("template", t("people.receiver.template_help"))}
        />
      </Fold>
      <Group gap="md">
        {may ? (
          <AddInline
            text={t("channels.new")}
            added={(name) => set({ channels: [...draft.channels, name] })}
            form={(done) => <ChannelForm close={done} />}
          />
        ) : null}
        {existing ? (
          <>
            <TestButton kind="receiver" name={existing.name} title={titleOf(existing)} spec={existing.spec} />
            <TextLink size="sm" to="/notifications" search={{ receiver: existing.name }}>
              {t("people.receiver.receipts")}
            </TextLink>
          </>
        ) : null}
      </Group>
    </Editor>
  );
}

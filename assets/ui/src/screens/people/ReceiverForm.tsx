/** A receiver: the people and channels that get every notification sent to it. */
import { Group } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { type Objects, titleOf } from "../../api/objects";
import { useMayChangeShared } from "../../app/session";
import { Fold } from "../../parts/Fold";
import { Editor } from "../../parts/form/Editor";
import { ObjectsSelect } from "../../parts/form/inputs";
import { OwnerField, useOwner } from "../../parts/form/OwnerField";
import { first, isName, ownerFault } from "../../parts/form/rules";
import { type Faults, useFields } from "../../parts/form/useFields";
import { TextLink } from "../../parts/links";
import { TestButton } from "../../parts/TestButton";
import { RecipientSelect } from "../recipients/RecipientSelect";
import { receiverFields, recipientsOf } from "../recipients/receiver";
import { OwnText } from "./OwnText";

interface Draft {
  name: string;
  title: string;
  /** None = it is shared. */
  project: string;
  recipients: string[];
  /** Used when one of the channels fails. */
  fallback: string[];
  /** The message template; may be empty. */
  template: string;
}

/** Fields that the form does not show are preserved. */
const shown = ["title", "project", "contacts", "teams", "channels", "fallback", "rotation", "template"];

const faultsOf = ({ name, recipients }: Draft): Faults<Draft> => ({
  name: first([name !== "", "required"], [isName(name), "name"]),
  recipients: first([recipients.length > 0, "required"]),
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
    recipients: existing ? recipientsOf(existing.spec) : [],
    fallback: existing?.spec.fallback ?? [],
    template: existing?.spec.template ?? "",
  }));
  const fields = useFields<Draft>(start, (draft) => ({
    ...faultsOf(draft),
    project: ownerFault(draft, shared),
  }));
  const { draft, set, field } = fields;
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
          ...receiverFields(draft.recipients),
          ...(draft.fallback.length === 0 ? {} : { fallback: draft.fallback }),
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
      <RecipientSelect
        label={t("people.receiver.notifies")}
        project={draft.project}
        value={draft.recipients}
        change={(recipients) => set({ recipients })}
        field={field("recipients")}
      />
      <ObjectsSelect
        kind="channel"
        label={t("people.receiver.fallback")}
        value={draft.fallback}
        change={(fallback) => set({ fallback })}
        field={field("fallback", t("people.receiver.fallback_help"))}
        placeholder={t("form.choose")}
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

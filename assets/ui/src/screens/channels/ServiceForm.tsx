/** The form for any channel type, built from that type's field list. */
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Change, Declared } from "../../api/changes";
import type { Objects } from "../../api/objects";
import { known } from "../../app/i18n";
import { useMayChangeShared } from "../../app/session";
import { Fold } from "../../parts/Fold";
import { Editor } from "../../parts/form/Editor";
import { OwnerField, useOwner } from "../../parts/form/OwnerField";
import { Row } from "../../parts/form/Row";
import { ownerFault } from "../../parts/form/rules";
import { useFields } from "../../parts/form/useFields";
import type { Way } from "../../parts/useReach";
import style from "./Channels.module.css";
import { documentOf, draftOf, faultsOf } from "./channel";
import type { Draft } from "./draft";
import { type Field, hasRecipients } from "./fields";
import { SendingFields } from "./SendingFields";
import { ServiceField } from "./ServiceField";
import { services } from "./services";

interface ServiceFormProps {
  kind: Way;
  existing: Objects["channel"] | undefined;
  /** Further objects to declare with a new channel. They send alerts to it, so it needs addresses. */
  along?: ((channel: Declared) => Change[]) | undefined;
  /** Receives the saved channel's name. */
  close: (name?: string) => void;
}

export function ServiceForm({ kind, existing, along, close }: ServiceFormProps) {
  const { t, i18n } = useTranslation();
  const [owner, shared] = [useOwner("channel"), useMayChangeShared("channel")];
  const [start] = useState(() => draftOf(kind, existing, owner, known(i18n.language)));
  const needsTo = kind === "mail" && along !== undefined;
  const fields = useFields<Draft>(start, (draft) => ({
    ...faultsOf(kind, draft),
    ...(needsTo && !hasRecipients(draft) ? { to: "recipients" as const } : {}),
    project: ownerFault(draft, shared),
  }));
  const { draft, set, field } = fields;
  const isRare = (of: Field) => of.isRare === true || Boolean(of.isRare?.(fields.draft));
  const shown = (of: Field): Field =>
    needsTo && of.name === "to" ? { ...of, required: true, help: "to_required" } : of;
  const one = (of: Field) => <ServiceField key={of.name} kind={kind} of={shown(of)} fields={fields} />;
  return (
    <Editor
      kind="channel"
      existing={existing}
      fields={fields}
      document={documentOf(kind, draft, existing)}
      along={along}
      close={close}
    >
      <OwnerField kind="channel" value={draft.project} change={(project) => set({ project })} field={field} />
      <p className={style.find}>{t(`channels.find.${kind}`)}</p>
      {services[kind].fields.map((part) =>
        "name" in part ? (
          isRare(part) ? null : (
            one(part)
          )
        ) : (
          <Row key={part.map(({ name }) => name).join()}>{part.map(one)}</Row>
        ),
      )}
      <Fold title={t("form.more")} open={existing !== undefined}>
        {services[kind].fields.map((part) => ("name" in part && isRare(part) ? one(part) : null))}
        <SendingFields fields={fields} />
      </Fold>
    </Editor>
  );
}

/** A person: their addresses, and for administrators their sign-in. */
import { Button, Group, Stack } from "@mantine/core";
import { type FormEvent, useState } from "react";
import { useTranslation } from "react-i18next";
import { setPassword } from "../../api/accounts";
import { apply, create, type Declared, remove } from "../../api/changes";
import type { Person } from "../../api/people";
import type { MadePassword } from "../../api/types";
import { useMayChange } from "../../app/session";
import { ApplyDialog } from "../../parts/ApplyDialog";
import { FormButtons } from "../../parts/form/FormButtons";
import { ReadOnly } from "../../parts/form/ReadOnly";
import { useEditConflict } from "../../parts/form/useEditConflict";
import { useFields } from "../../parts/form/useFields";
import type { RoleAndScope } from "../users/Granted";
import { AddressFields } from "./AddressFields";
import { ChannelFields } from "./ChannelFields";
import { accountOf, contactOf, type Draft, draftOf, faultsOf, type Stored } from "./personDraft";
import { SignInFields } from "./SignInFields";

export type NewAccount = MadePassword & RoleAndScope;

interface PersonFormProps extends Stored {
  everyone: readonly Person[];
  /** Called instead of `close` when an account was created. */
  created: (account: NewAccount | undefined) => void;
  close: () => void;
}

const pinned = (document: Declared, stored?: { revision: string }): Declared =>
  stored ? { ...document, if_match: stored.revision } : document;

export function PersonForm({ everyone, created, close, ...stored }: PersonFormProps) {
  const { t } = useTranslation();
  const { contact, user } = stored;
  const [may, isAdmin] = [useMayChange("contact"), useMayChange("user")];
  const [dialog, setDialog] = useState<"save" | "delete" | null>(null);
  const fields = useFields<Draft>(draftOf(stored), (draft) => faultsOf(draft, stored));
  const { draft } = fields;
  const person = useEditConflict(contact, contactOf(draft, stored, everyone));
  const account = useEditConflict(user, accountOf(draft, stored));
  const username = account.document.name;
  const isNewAccount = draft.addsAccount && !user;
  const isTaken = isNewAccount && dialog === null && everyone.some((it) => it.user === username);
  // An account gets its contact with the first address, so that it can still be joined to an existing one.
  const hasContact =
    contact || !user || [draft.mail, draft.phone, draft.wechat, draft.from, ...draft.channels].some(Boolean);
  const documents = [
    ...(hasContact ? [pinned(person.document, contact)] : []),
    ...(user ? [pinned(account.document, user)] : []),
  ];
  const invite = async (why: string) => {
    // Unlike a batch, this never replaces an account that was added meanwhile.
    await create("users", account.document, why);
    await apply(documents, why);
    const password = await setPassword(username, {});
    created(password && { ...password, role: draft.role, scope: draft.scope });
    // Undo cannot delete an account.
    return { revision: undefined };
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (person.decided() && account.decided() && fields.settle() && !isTaken) setDialog("save");
  };
  const object = draft.title.trim() || person.document.name;
  return (
    <form onSubmit={submit} noValidate>
      <Stack gap="md" mb="md">
        {dialog === null ? (person.notice ?? account.notice) : null}
        <ReadOnly fixed={!may}>
          <AddressFields fields={fields} />
          {isAdmin ? (
            <SignInFields fields={fields} everyone={everyone} isTaken={isTaken} {...stored} />
          ) : null}
          {may ? <ChannelFields fields={fields} /> : null}
        </ReadOnly>
        <Group justify="flex-end">
          {may && contact && !user ? (
            <Button variant="default" mr="auto" onClick={() => setDialog("delete")}>
              {t("action.delete")}
            </Button>
          ) : null}
          {may ? <FormButtons cancel={close} /> : t("form.read_only")}
        </Group>
      </Stack>
      {dialog === "save" ? (
        <ApplyDialog
          title={t("form.save_title", { object })}
          documents={isNewAccount ? [...documents, account.document] : documents}
          said={t("form.saved", { object })}
          close={() => setDialog(null)}
          {...(isNewAccount ? { write: invite, done: () => setDialog(null) } : { done: close })}
        />
      ) : null}
      {dialog === "delete" && contact ? (
        <ApplyDialog
          title={t("form.delete_title", { object })}
          documents={[{ kind: "contact", name: contact.name, delete: true }]}
          said={t("form.deleted", { object })}
          write={() => remove("contacts", contact)}
          close={() => setDialog(null)}
          done={close}
        />
      ) : null}
    </form>
  );
}

/** A person's account: its rights, a new one, or an existing one to join. */
import { Autocomplete, Checkbox, TextInput } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { Person } from "../../api/people";
import { useSession } from "../../app/session";
import type { Fields } from "../../parts/form/useFields";
import { Grant } from "../users/Grant";
import { GrantRows } from "../users/GrantRows";
import { useGrantWords } from "../users/grantWords";
import { type Draft, type Stored, usernameOf } from "./personDraft";

interface SignInFieldsProps extends Stored {
  fields: Fields<Draft>;
  everyone: readonly Person[];
  /** Another account has the new username. */
  isTaken: boolean;
}

export function SignInFields({ fields, everyone, isTaken, contact, user }: SignInFieldsProps) {
  const { t } = useTranslation();
  const { draft, set, field } = fields;
  const words = useGrantWords();
  const own = useSession().session?.user === user?.name;
  return (
    <>
      {user ? null : (
        <Checkbox
          label={t("people.account.add")}
          description={t("people.account.add_help")}
          checked={draft.addsAccount}
          onChange={({ currentTarget: { checked } }) => set({ addsAccount: checked })}
        />
      )}
      {(user ? contact?.spec.user : !draft.addsAccount) ? (
        <Autocomplete
          {...field("joined", t("people.account.join_help"))}
          label={t("people.account.join")}
          data={everyone.flatMap((it) => (it.user && !it.contact ? [it.user] : []))}
          limit={50}
          value={draft.joined}
          onChange={(joined) => set({ joined: joined.trim() })}
        />
      ) : (
        <TextInput
          {...field("username", t(user && !contact ? "people.account.unjoined" : "users.name_help"))}
          {...(isTaken ? { error: t("form.name_taken") } : {})}
          label={t("form.username")}
          value={usernameOf(draft)}
          readOnly={user !== undefined}
          autoComplete="off"
          onChange={({ currentTarget: { value } }) => set({ username: value.trim() })}
        />
      )}
      {user || draft.addsAccount ? (
        <Grant
          role={draft.role}
          scope={draft.scope}
          allProjects={draft.allProjects}
          change={set}
          field={field("scope", t("users.scope_help"))}
        />
      ) : null}
      {user ? (
        <>
          <GrantRows
            title={t("users.elsewhere.title")}
            help={t("users.elsewhere.help")}
            add={t("users.elsewhere.add")}
            drop={(grant) =>
              t("users.elsewhere.drop", { role: words.role(grant.role), scope: grant.scope.join(", ") })
            }
            fresh={{ role: "viewer", scope: [] }}
            rows={draft.also}
            change={(also) => set({ also })}
            field={field("also")}
            somewhere
          />
          <Checkbox
            label={t("users.disable")}
            description={t(own ? "users.disable_own" : "users.disable_help")}
            checked={draft.disabled}
            disabled={own}
            onChange={({ currentTarget: { checked } }) => set({ disabled: checked })}
          />
        </>
      ) : null}
    </>
  );
}

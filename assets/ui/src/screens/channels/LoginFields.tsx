/** The fields for signing in to a remote server. */
import { Select, Textarea } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { slug } from "../../parts/form/rules";
import { TextField } from "../../parts/form/TextField";
import type { Fields } from "../../parts/form/useFields";
import { type LoginDraft, logins } from "./login";
import { SecretField } from "./SecretField";

interface LoginFieldsProps {
  fields: Pick<Fields<LoginDraft>, "draft" | "set" | "field">;
  /** The suggested name for a new secret. */
  suggestion: string;
}

export function LoginFields({ fields, suggestion }: LoginFieldsProps) {
  const { t } = useTranslation();
  const { draft, set, field } = fields;
  return (
    <>
      <Select
        label={t("channels.login.title")}
        data={logins.map((value) => ({ value, label: t(`channels.login.${value}`) }))}
        value={draft.login}
        onChange={(value) => set({ login: logins.find((login) => login === value) ?? "none" })}
        allowDeselect={false}
      />
      {draft.login === "password" ? (
        <TextField
          fields={fields}
          name="username"
          label={t("channels.login.username")}
          autoComplete="off"
          withAsterisk
        />
      ) : null}
      {draft.login === "none" ? null : (
        <SecretField
          label={t(`channels.label.${draft.login}`)}
          project=""
          suggestion={slug(suggestion)}
          value={draft.secret}
          change={(secret) => set({ secret })}
          field={field("secret")}
          required
        />
      )}
    </>
  );
}

/** Rarely needed, so it is among the advanced settings. */
export function AuthorityField({ fields: { draft, set, field } }: Pick<LoginFieldsProps, "fields">) {
  const { t } = useTranslation();
  return (
    <Textarea
      {...field("ca", t("channels.login.ca_help"))}
      label={t("channels.login.ca")}
      value={draft.ca}
      onChange={({ currentTarget: { value } }) => set({ ca: value })}
      autosize
      minRows={2}
      maxRows={8}
      spellCheck={false}
    />
  );
}

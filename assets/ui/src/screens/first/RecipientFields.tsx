import { TextInput } from "@mantine/core";
import { useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import { RecipientSelect } from "../recipients/RecipientSelect";
import { ME, type useRecipient } from "./useRecipient";

interface RecipientFieldsProps {
  who: ReturnType<typeof useRecipient>;
  project: string;
  help: string;
  showsErrors: boolean;
}

export function RecipientFields({ who, project, help, showsErrors }: RecipientFieldsProps) {
  const { t } = useTranslation();
  const error = showsErrors && !who.isComplete;
  const field = useRef<HTMLInputElement>(null);
  const needsAddress = who.address !== undefined;
  useEffect(() => {
    // The one thing that has to be typed.
    if (needsAddress) field.current?.focus();
  }, [needsAddress]);
  return (
    <>
      <RecipientSelect
        label={t("recipients.question")}
        project={project}
        value={who.value}
        change={who.choose}
        extra={who.offersMe ? [{ value: ME, label: t("first.who.me") }] : []}
        field={error && !needsAddress ? { error: t("form.invalid.required") } : { description: help }}
      />
      {needsAddress ? (
        <TextInput
          type="email"
          autoComplete="email"
          label={t("first.who.address")}
          description={error ? undefined : t("first.who.address_help")}
          value={who.address}
          ref={field}
          onChange={({ currentTarget }) => who.setAddress(currentTarget.value.trim())}
          error={error ? t("form.invalid.mail") : undefined}
        />
      ) : null}
    </>
  );
}

/** The fields that choose who is notified; missing objects are created inline. */
import { Select, Stack, Text, TextInput } from "@mantine/core";
import { lazy, useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import { useMayChange } from "../../app/session";
import { AddInline } from "../../parts/form/AddInline";
import { free, ME, receiverOf } from "./me";
import type { WhoState } from "./useRecipient";

const ChannelForm = lazy(async () => ({
  default: (await import("../channels/ChannelForm")).ChannelFormInside,
}));

interface WhoProps {
  who: WhoState;
  label: string;
  /** Shows the error for a missing value. */
  missing: boolean;
}

export function RecipientFields({ who, label, missing }: WhoProps) {
  const { t } = useTranslation();
  const may = useMayChange("channel");
  const { receivers, byMail, value, choose, address, setAddress } = who;
  const me = byMail ? [{ value: ME, label: t("first.who.me") }] : [];
  const choices = [...me, ...receivers];
  const taken = receivers.map((receiver) => receiver.value);
  const lacks = missing && who.reached === undefined;
  const field = useRef<HTMLInputElement>(null);
  const asks = address !== undefined;
  useEffect(() => {
    // The one thing that has to be typed.
    if (asks) field.current?.focus();
  }, [asks]);
  return (
    <Stack gap="xs">
      {choices.length === 0 ? (
        <Text size="sm" {...(lacks ? { c: "var(--mantine-color-error)", role: "alert" } : {})}>
          {t("first.who.nobody")}
        </Text>
      ) : (
        <Select
          label={label}
          data={choices}
          value={value === "" ? null : value}
          onChange={(chosen) => choose(chosen ?? "")}
          placeholder={t("form.choose")}
          searchable
          allowDeselect={false}
          nothingFoundMessage={t("form.nothing_found")}
          error={lacks && value === "" ? t("form.invalid.required") : undefined}
        />
      )}
      {address === undefined ? null : (
        <TextInput
          type="email"
          autoComplete="email"
          label={t("first.who.address")}
          description={lacks ? undefined : t("first.who.address_help")}
          value={address}
          ref={field}
          onChange={({ currentTarget }) => setAddress(currentTarget.value.trim())}
          error={lacks ? t("form.invalid.mail") : undefined}
        />
      )}
      {may ? (
        <AddInline
          text={t("first.who.add")}
          added={(channel) => choose(free(channel, taken))}
          form={(done) => <ChannelForm along={(channel) => [receiverOf(channel, taken)]} close={done} />}
        />
      ) : null}
    </Stack>
  );
}

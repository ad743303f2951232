/** Describes the fields of channel types, and defines the shared ones. */
import type { TablerIcon } from "@tabler/icons-react";
import type { Areas } from "../../app/areas";
import { type Fault, first, isBetween, isUrl } from "../../parts/form/rules";
import { type Draft, listOf, textOf } from "./draft";

export type Words = Areas["channels"];

interface FieldBase {
  /** The key in the spec. */
  name: string;
  label: keyof Words["label"];
  help?: keyof Words["help"];
  required?: true;
  /** Validation beyond being required. */
  fault?: (draft: Draft) => Fault | undefined;
  /** Shown and saved only if this holds. */
  when?: (draft: Draft) => boolean;
  /** Collapsed under this title, unless it has a value. */
  fold?: keyof Words["fold"];
  /** Rarely needed, so it is among the advanced options. */
  isRare?: true | ((draft: Draft) => boolean);
}

export type Field = FieldBase &
  (
    | { as: "text" | "number"; start?: string }
    /** While empty it offers an example, which may also fill other fields. */
    | { as: "long"; start?: string; example?: Partial<Draft> }
    | { as: "language" | "contacts" | "list" | "numbers" }
    | { as: "check"; start: boolean }
    /** `name: value` */
    | { as: "pairs"; example: keyof Words["example"] }
    /** The template variables' values, in order. */
    | { as: "words" }
    /** The name of a secret, whose value is set beside it. */
    | { as: "secret" }
    /** `field=value` of a response. */
    | { as: "answer" }
    | {
        as: "choice";
        choices: readonly (keyof Words["choice"])[];
        start: string;
        /** Other fields that change with it. */
        along?: (value: string, draft: Draft) => Partial<Draft>;
      }
  );

export interface Service {
  icon: TablerIcon;
  /** The channel makes phone calls, so by default it does not wake people for a resolved alert. */
  calls?: true;
  /** Fields in a nested list are shown side by side. */
  fields: readonly (Field | readonly Field[])[];
}

export const isAddress = (name: string) => (draft: Draft) => {
  const text = textOf(draft, name);
  return first([text === "" || isUrl(text), "url"]);
};
export const isNumber = (name: string) => (draft: Draft) => {
  const text = textOf(draft, name);
  return first([text === "" || isBetween(text, 0, Number.MAX_SAFE_INTEGER), "order"]);
};

export const language: Field = { name: "language", as: "language", label: "language", help: "language" };
/** The time zone used in messages. */
export const zone: Field = {
  name: "location",
  as: "text",
  label: "location",
  help: "location",
  fold: "location",
};
export const mention = (help: keyof Words["help"]): Field => ({
  name: "mention",
  as: "list",
  label: "mention",
  help,
});
export const signature = (help: keyof Words["help"]): Field => ({
  name: "sign_secret",
  as: "secret",
  label: "sign",
  help,
});
/** The secret that the service presents on a button press; it enables acknowledging from the chat. */
export const callback = (help: keyof Words["help"]): Field => ({
  name: "callback_secret",
  as: "secret",
  label: "callback",
  help,
  fold: "callback",
});
/** For services that accept images. */
export const graph: Field = { name: "picture", as: "check", label: "picture", start: true };
export const keyword: Field = { name: "keyword", as: "text", label: "keyword", help: "keyword" };
/** The service's URL, which differs when self-hosted. */
export const server = (start: string, help: keyof Words["help"] = "server"): Field => ({
  name: "url",
  as: "text",
  label: "url",
  help,
  start,
  required: true,
  fault: isAddress("url"),
  fold: "server",
});

export const token = (label: keyof Words["label"], help?: keyof Words["help"]) =>
  secret("token_secret", label, help);
export const needed = (name: string, label: keyof Words["label"], help?: keyof Words["help"]): Field => ({
  name,
  as: "text",
  label,
  help,
  required: true,
});
export const secret = (name: string, label: keyof Words["label"], help?: keyof Words["help"]): Field => ({
  name,
  as: "secret",
  label,
  help,
  required: true,
});
/** The service's webhook URL, which is its only credential. */
export const address = secret("address_secret", "address", "address");
/** Each recipient gets a separate message. */
export const each = (help: keyof Words["help"]): Field => ({
  name: "to",
  as: "list",
  label: "people",
  help,
  required: true,
});
export const hasRecipients = (draft: Draft) =>
  listOf(draft, "to").length + listOf(draft, "contacts").length > 0;
/** People, and further addresses. */
export const recipients = (label: keyof Words["label"], help: keyof Words["help"]): Field[] => [
  { name: "contacts", as: "contacts", label: "contacts", help: "contacts" },
  { name: "to", as: "list", label, help, fault: (draft) => first([hasRecipients(draft), "recipients"]) },
];
export const phones = recipients("phones", "phones");
export const params: Field = {
  name: "params",
  as: "pairs",
  label: "params",
  help: "params",
  example: "params",
};

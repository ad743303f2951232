/** What kinds of channels ask for: how a field is described, and those that several have. */
import type { TablerIcon } from "@tabler/icons-react";
import type { Areas } from "../../app/areas";
import { type Fault, first, isBetween, isUrl } from "../../parts/form/rules";
import { type Draft, listOf, textOf } from "./draft";

export type Words = Areas["channels"];

interface FieldBase {
  /** In the spec. */
  name: string;
  label: keyof Words["label"];
  help?: keyof Words["help"];
  required?: true;
  /** What is wrong with it, besides that it is missing. */
  fault?: (draft: Draft) => Fault | undefined;
  /** Shown and saved only then. */
  when?: (draft: Draft) => boolean;
  /** Behind this title, unless something is in it. */
  fold?: keyof Words["fold"];
  /** Few need it: it is among the further options. */
  isRare?: true;
}

export type Field = FieldBase &
  (
    | { as: "text" | "number"; start?: string }
    /** An empty one offers an example, with what belongs to it in other fields. */
    | { as: "long"; start?: string; example?: Partial<Draft> }
    | { as: "language" | "contacts" | "list" | "numbers" }
    | { as: "check"; start: boolean }
    /** `name: value` */
    | { as: "pairs"; example: keyof Words["example"] }
    /** What a variable says, in order. */
    | { as: "words" }
    /** The name of a secret, whose value is set beside it. */
    | { as: "secret" }
    /** `field=value` of an answer. */
    | { as: "answer" }
    | {
        as: "choice";
        choices: readonly (keyof Words["choice"])[];
        start: string;
        /** What else changes with it. */
        along?: (value: string, draft: Draft) => Partial<Draft>;
      }
  );

export interface Service {
  icon: TablerIcon;
  /** It calls people, whom nobody wakes to say that an alert is over unless they ask for it. */
  calls?: true;
  /** Those in a list of their own stand beside each other. */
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
/** Whose times messages name. */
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
/** What the service shows when somebody presses a button: then it acknowledges in the chat itself. */
export const callback = (help: keyof Words["help"]): Field => ({
  name: "callback_secret",
  as: "secret",
  label: "callback",
  help,
  fold: "callback",
});
/** Where the service takes pictures. */
export const graph: Field = { name: "picture", as: "check", label: "picture", start: true };
export const keyword: Field = { name: "keyword", as: "text", label: "keyword", help: "keyword" };
/** Where the service itself listens, unless somebody runs one of their own. */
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
/** The address that a service shows, which is its only credential. */
export const address = secret("address_secret", "address", "address");
/** Each has a message of their own. */
export const each = (help: keyof Words["help"]): Field => ({
  name: "to",
  as: "list",
  label: "people",
  help,
  required: true,
});
export const phones: Field[] = [
  { name: "contacts", as: "contacts", label: "contacts", help: "contacts_phone" },
  {
    name: "to",
    as: "list",
    label: "phones",
    help: "phones",
    fault: (draft) =>
      first([listOf(draft, "to").length + listOf(draft, "contacts").length > 0, "recipients"]),
  },
];
export const params: Field = {
  name: "params",
  as: "pairs",
  label: "params",
  help: "params",
  example: "params",
};

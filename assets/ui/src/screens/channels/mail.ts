/** Mail: a server and its account, with a password or by an application's token. */
import { IconMail } from "@tabler/icons-react";
import { first, isBetween, isMail, isSender } from "../../parts/form/rules";
import { type Draft, listOf, textOf } from "./draft";
import { graph, hasRecipients, isAddress, language, type Service, zone } from "./fields";

/** The default ports by TLS mode. */
const ports: Record<string, string> = { starttls: "587", tls: "465", none: "25" };

const hasAccount = (draft: Draft) => textOf(draft, "username").trim() !== "";
const hasApplication = (draft: Draft) => hasAccount(draft) && textOf(draft, "token_url").trim() !== "";

export const mail: Service = {
  icon: IconMail,
  fields: [
    {
      name: "to",
      as: "list",
      label: "to",
      help: "to",
      fault: (draft) =>
        first(
          [listOf(draft, "to").every(isMail), "mails"],
          // A shared channel reaches people at their own addresses.
          [draft.project === "" || hasRecipients(draft), "recipients"],
        ),
    },
    [
      { name: "host", as: "text", label: "host", help: "host", required: true },
      {
        name: "tls",
        as: "choice",
        label: "tls",
        choices: ["starttls", "tls", "none"],
        start: "starttls",
        // Changing the TLS mode changes the port, unless the user chose one.
        along: (tls, draft) =>
          Object.values(ports).includes(textOf(draft, "port")) ? { port: ports[tls] ?? "" } : {},
      },
      {
        name: "port",
        as: "number",
        label: "port",
        start: "587",
        fault: (draft) => first([isBetween(textOf(draft, "port"), 1, 65_535), "port"]),
      },
    ],
    { name: "username", as: "text", label: "username", help: "username" },
    {
      name: "password_secret",
      as: "secret",
      label: "password",
      required: true,
      when: hasAccount,
    },
    {
      name: "token_url",
      as: "text",
      label: "token_url",
      help: "token_url",
      fold: "application",
      when: hasAccount,
      fault: isAddress("token_url"),
    },
    {
      name: "client_id",
      as: "text",
      label: "app_id",
      fold: "application",
      when: hasApplication,
      required: true,
    },
    {
      name: "token_scope",
      as: "text",
      label: "token_scope",
      fold: "application",
      when: hasApplication,
      start: "https://outlook.office365.com/.default",
      required: true,
    },
    {
      name: "from",
      as: "text",
      label: "from",
      help: "from",
      required: true,
      fault: (draft) => first([isSender(textOf(draft, "from")), "mail"]),
    },
    { name: "contacts", as: "contacts", label: "contacts", help: "contacts" },
    language,
    zone,
    graph,
    { name: "ca", as: "long", label: "ca", help: "ca", fold: "ca", when: (draft) => draft.tls !== "none" },
  ],
};

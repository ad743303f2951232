/** A personal notification's recipient, how long it waits for them, and why others do not get it. */
import { useQuery } from "@tanstack/react-query";
import type { TFunction } from "i18next";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import { objects, titleOf } from "../../api/objects";
import type { Receipt, ReceiptPerson } from "../../api/types";
import { soon } from "../../parts/time";
import style from "./Notifications.module.css";

/** A contact's display name, or its id if it was deleted. */
function useCalled(): (contact: string) => string {
  const { data } = useQuery(objects("contact"));
  return (name) => {
    const contact = data?.items.find((each) => each.name === name);
    return contact ? titleOf(contact) : name;
  };
}

export function Waits({ receipt }: { receipt: Receipt }) {
  const { t, i18n } = useTranslation();
  const called = useCalled();
  if (!receipt.person?.quiet_until) return null;
  const until = soon(Date.parse(receipt.person.quiet_until), i18n.language);
  return (
    <div className={style.quiet}>
      {t("notifications.waits", { name: called(receipt.person.contact), until })}
    </div>
  );
}

export function personFacts(t: TFunction, { person }: Receipt): [string, ReactNode][] {
  if (!person) return [];
  const facts: [string, ReactNode][] = [
    [t("notifications.person"), <Called key="person" contact={person.contact} />],
  ];
  if (person.not_told.length > 0) {
    facts.push([t("notifications.not_told"), <Others key="others" others={person.not_told} />]);
  }
  return facts;
}

function Called({ contact }: { contact: string }) {
  return <>{useCalled()(contact)}</>;
}

function Others({ others }: { others: ReceiptPerson["not_told"] }) {
  const { t, i18n } = useTranslation();
  const called = useCalled();
  const words = others.map(({ contact, why }) =>
    t("notifications.other", { name: called(contact), why: t(`notifications.absent.${why}`) }),
  );
  return <>{new Intl.ListFormat(i18n.language, { style: "narrow" }).format(words)}</>;
}

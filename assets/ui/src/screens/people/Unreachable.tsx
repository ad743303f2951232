/** Says why a person cannot be notified, with the button that mends it. */
import { Group } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { Person } from "../../api/people";
import { useMayChangeShared } from "../../app/session";
import { ButtonLink } from "../../parts/links";
import style from "./People.module.css";

/** The parameters of a person's drawer. */
export const paramsOf = ({ contact, user }: Person) =>
  contact ? { kind: "contact", name: contact } : { kind: "user", name: user ?? "" };

export function Unreachable({ person }: { person: Person }) {
  const { t } = useTranslation();
  const reason = person.unreachable;
  const may = useMayChangeShared(reason === "no_mail_channel" ? "channel" : "contact");
  if (!reason) return null;
  const button = { size: "compact-sm", variant: "default", children: t(`people.fix.${reason}`) } as const;
  return (
    <Group gap="xs">
      <span className={style.warn}>{t(`people.unreachable.${reason}`)}</span>
      {!may ? (
        t("people.ask_operator")
      ) : reason === "no_mail_channel" ? (
        <ButtonLink to="/channels/new" search={{ type: "mail" }} {...button} />
      ) : (
        <ButtonLink to="/people/$kind/$name" params={paramsOf(person)} {...button} />
      )}
    </Group>
  );
}

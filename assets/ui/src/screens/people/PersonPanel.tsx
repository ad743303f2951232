/** The drawer of a person, who is found by their contact or by their account. */
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import { users } from "../../api/accounts";
import { object } from "../../api/objects";
import { people } from "../../api/people";
import { useMayChange } from "../../app/session";
import { StartAgain } from "../../parts/form/StartAgain";
import { Loading } from "../../parts/Loading";
import { NeedsRight } from "../../parts/NeedsRight";
import { OneTimeSecret } from "../../parts/OneTimeSecret";
import { Panel } from "../../parts/Panel";
import { Stale } from "../../parts/Stale";
import { UpcomingShifts } from "../../parts/UpcomingShifts";
import { SessionTable } from "../account/SessionTable";
import { Granted } from "../users/Granted";
import { UserActions } from "../users/UserActions";
import { type NewAccount, PersonForm } from "./PersonForm";

interface PersonPanelProps {
  by: "contact" | "user";
  /** `undefined` adds a person. */
  name: string | undefined;
  close: () => void;
}

export function PersonPanel({ by, name, close }: PersonPanelProps) {
  const { t } = useTranslation();
  const [created, setCreated] = useState<NewAccount>();
  const list = useQuery(people());
  const everyone = list.data?.items ?? [];
  const person = name === undefined ? undefined : everyone.find((it) => it[by] === name);
  const contact = useQuery({
    ...object("contact", person?.contact ?? ""),
    enabled: Boolean(person?.contact),
  });
  const accounts = useQuery({ ...users(), enabled: useMayChange("user") });
  const user = accounts.data?.items.find((it) => it.name === person?.user);
  const waiting = [list, contact, accounts].find((it) => it.isLoading || it.isLoadingError);
  const form = waiting?.error ? (
    <Stale query={waiting} title={t("form.one_failed")} />
  ) : waiting ? (
    <Loading />
  ) : name !== undefined && person === undefined ? (
    t("people.gone")
  ) : (
    <StartAgain>
      <PersonForm contact={contact.data} user={user} everyone={everyone} created={setCreated} close={close} />
      {user ? <UserActions user={user} gone={close} /> : null}
      {user ? <SessionTable user={user.name} /> : null}
      {person?.contact ? <UpcomingShifts contact={person.contact} /> : null}
    </StartAgain>
  );
  return (
    <Panel title={person?.title ?? name ?? t("people.new.person")} close={close} size={760}>
      {created ? (
        <OneTimeSecret
          first={<Granted role={created.role} scope={created.scope} />}
          text={t("users.made", { name: created.user })}
          secret={created.password}
          note={t("users.once")}
          close={close}
        />
      ) : name === undefined ? (
        <NeedsRight kind="contact">{form}</NeedsRight>
      ) : (
        form
      )}
    </Panel>
  );
}

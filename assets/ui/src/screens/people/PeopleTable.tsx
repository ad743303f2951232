/** Contacts and accounts as one list. */
import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { users } from "../../api/accounts";
import { objects } from "../../api/objects";
import { people } from "../../api/people";
import type { User } from "../../api/types";
import { useMayChange } from "../../app/session";
import { Card } from "../../parts/Card";
import { Empty } from "../../parts/Empty";
import { Loading } from "../../parts/Loading";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";
import { Unused } from "../recipients/Unused";
import { useGrantWords } from "../users/grantWords";
import { chosenIn } from "../users/selected";
import style from "./People.module.css";
import { paramsOf, Unreachable } from "./Unreachable";

export function PeopleTable() {
  const { t } = useTranslation();
  const isAdmin = useMayChange("user");
  const query = useQuery(people());
  const contacts = useQuery(objects("contact")).data?.items;
  const accounts = useQuery({ ...users(), enabled: isAdmin }).data?.items;
  const head = (
    <tr>
      <th>{t("form.name")}</th>
      <th>{t("people.reached")}</th>
      {isAdmin ? <th>{t("users.tab.sign_in")}</th> : null}
    </tr>
  );
  const rows = query.data?.items.map((person) => {
    const spec = contacts?.find(({ name }) => name === person.contact)?.spec;
    const account = accounts?.find(({ name }) => name === person.user);
    const addresses = [spec?.mail, spec?.phone, ...(spec?.channels ?? [])].filter(Boolean).join(" · ");
    return (
      <tr key={`${person.contact} ${person.user}`}>
        <td>
          <Link to="/people/$kind/$name" params={paramsOf(person)} search={true} className={cells.link}>
            {person.title}
          </Link>
        </td>
        <td>
          {addresses || (person.unreachable ? null : t("people.reachable"))}
          <Unreachable person={person} />
          {person.contact && !person.unreachable ? <Unused kind="contact" name={person.contact} /> : null}
        </td>
        {isAdmin ? (
          <td>
            {person.user ?? t("form.none")}
            {account ? <Rights spec={account.spec} /> : null}
          </td>
        ) : null}
      </tr>
    );
  });
  return (
    <>
      <Stale query={query} title={t("list.failed")} />
      <Card flush>
        {query.isPending ? <Loading /> : null}
        {rows?.length === 0 ? <Empty title={t("people.none")} /> : null}
        {rows?.length ? (
          <Table label={t("people.title")} head={head}>
            {rows}
          </Table>
        ) : null}
      </Card>
    </>
  );
}

function Rights({ spec }: Pick<User, "spec">) {
  const { t } = useTranslation();
  const words = useGrantWords();
  const grants = [spec, ...(spec.also ?? [])].map(
    ({ role, scope = [] }) => `${words.role(role)}: ${words.scope(chosenIn(scope) ?? scope)}`,
  );
  return <span className={style.quiet}>{spec.disabled ? t("users.disabled") : grants.join(" · ")}</span>;
}

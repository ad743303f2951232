/** One's own account: who one is here, where one is signed in, and the password. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { ownContact } from "../../api/people";
import { useMaySomewhere, useSession } from "../../app/session";
import { Card } from "../../parts/Card";
import { Facts } from "../../parts/Facts";
import { Page } from "../../parts/Page";
import { UpcomingShifts } from "../../parts/UpcomingShifts";
import { Links } from "../wall/Links";
import { MailMe } from "./MailMe";
import { PasswordForm } from "./PasswordForm";
import { SessionTable } from "./SessionTable";

export function Account() {
  const { t } = useTranslation();
  const { session } = useSession();
  const mayLend = useMaySomewhere("developer");
  const contact = useQuery(ownContact()).data;
  if (session === null) return null;
  const { user, title, role, everywhere, projects } = session;
  const where = projects.length === 0 ? t("account.nowhere") : projects.join(", ");
  return (
    <Page title={t("account.title")} lead={t("account.lead")} actions={<MailMe />}>
      <Card title={contact?.details.title || title || user}>
        <Facts
          facts={[
            [t("form.username"), user],
            [t("account.role"), t(`role.${role}`)],
            [t("account.where"), everywhere ? t("account.everywhere") : where],
          ]}
        />
      </Card>
      {contact?.name ? <UpcomingShifts contact={contact.name} /> : null}
      <SessionTable />
      {mayLend ? <Links /> : null}
      {/* The password of an OIDC or LDAP account is the provider's. */}
      {user.includes("/") ? null : <PasswordForm user={user} />}
    </Page>
  );
}

/** Who can be notified: people, their teams, and receivers. */
import { IconPlus } from "@tabler/icons-react";
import { getRouteApi, Link, Outlet } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { useMayChange } from "../../app/session";
import { ButtonLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { Tabs, tab as tabClass } from "../../parts/Tabs";
import { PeopleTable } from "./PeopleTable";
import { Receivers } from "./Receivers";
import { Teams } from "./Teams";

const route = getRouteApi("/people");

export function People() {
  const { t } = useTranslation();
  const { tab } = route.useSearch();
  const tabs = [undefined, "receivers"] as const;
  const kind = tab ? "receiver" : "contact";
  const may = useMayChange(kind);
  return (
    <Page
      title={t("people.title")}
      lead={t("people.lead")}
      actions={
        may ? (
          <ButtonLink
            to="/people/$kind"
            params={{ kind }}
            search={true}
            leftSection={<IconPlus size={16} aria-hidden />}
          >
            {t(tab ? "people.new.receivers" : "people.new.person")}
          </ButtonLink>
        ) : null
      }
    >
      <Tabs label={t("people.title")}>
        {tabs.map((each) => (
          <Link
            key={each ?? "people"}
            to="/people"
            search={(before) => ({ ...before, tab: each })}
            className={tabClass}
            // Without this, the first tab, which has no URL parameter, is always active.
            activeOptions={{ explicitUndefined: true }}
          >
            {t(each ? "people.tab.receivers" : "people.title")}
          </Link>
        ))}
      </Tabs>
      {tab ? <Receivers /> : <PeopleTable />}
      {tab ? null : <Teams />}
      <Outlet />
    </Page>
  );
}

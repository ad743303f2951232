/** Who can be notified: people and their teams. */
import { IconPlus } from "@tabler/icons-react";
import { Outlet } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { useMayChange } from "../../app/session";
import { ButtonLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { PeopleTable } from "./PeopleTable";
import { Teams } from "./Teams";

export function People() {
  const { t } = useTranslation();
  const add = useMayChange("contact") ? (
    <ButtonLink
      to="/people/$kind"
      params={{ kind: "contact" }}
      leftSection={<IconPlus size={16} aria-hidden />}
    >
      {t("people.new.person")}
    </ButtonLink>
  ) : null;
  return (
    <Page title={t("people.title")} lead={t("people.lead")} actions={add}>
      <PeopleTable />
      <Teams />
      <Outlet />
    </Page>
  );
}

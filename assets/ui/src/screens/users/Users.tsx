/** Sign-in methods, API tokens and roles. */
import { Button } from "@mantine/core";
import { IconKey, IconPlus } from "@tabler/icons-react";
import { getRouteApi, Link, Outlet } from "@tanstack/react-router";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { useMayChange } from "../../app/session";
import { Loading } from "../../parts/Loading";
import { ButtonLink } from "../../parts/links";
import { NeedsRight } from "../../parts/NeedsRight";
import { Page } from "../../parts/Page";
import { Tabs, tab as tabClass } from "../../parts/Tabs";
import { NewHolder } from "./NewHolder";
import { Roles } from "./Roles";
import { Tokens } from "./Tokens";

const SignIn = lazy(() => import("./SignIn"));
const route = getRouteApi("/system/users");
const tabs = [undefined, "roles", "sign_in"] as const;

export function Users() {
  const { t } = useTranslation();
  const { tab: shown } = route.useSearch();
  const [isAdding, setAdding] = useState(false);
  const may = useMayChange("user");
  return (
    <Page
      title={t("users.title")}
      lead={t("users.lead")}
      actions={
        !may ? null : shown === undefined ? (
          <Button leftSection={<IconKey size={16} aria-hidden />} onClick={() => setAdding(true)}>
            {t("users.token.add")}
          </Button>
        ) : shown === "roles" ? (
          <ButtonLink
            to="/system/users/new/role"
            search={true}
            leftSection={<IconPlus size={16} aria-hidden />}
          >
            {t("users.roles.add")}
          </ButtonLink>
        ) : null
      }
    >
      <NeedsRight kind="user" onPage>
        <Tabs label={t("users.title")}>
          {tabs.map((each) => (
            <Link
              key={each ?? "tokens"}
              to="/system/users"
              search={(before) => ({ ...before, tab: each })}
              className={tabClass}
              // Without this, the first tab, which has no URL parameter, is always active.
              activeOptions={{ explicitUndefined: true }}
            >
              {t(`users.tab.${each ?? "tokens"}`)}
            </Link>
          ))}
        </Tabs>
        {shown === undefined ? <Tokens /> : null}
        {shown === "roles" ? <Roles /> : null}
        {shown === "sign_in" ? (
          <Suspense fallback={<Loading />}>
            <SignIn />
          </Suspense>
        ) : null}
        {isAdding ? <NewHolder what="token" close={() => setAdding(false)} /> : null}
        <Outlet />
      </NeedsRight>
    </Page>
  );
}

/** Notification routing: the tree in words, and the objects that it is built from. */
import { IconPlus } from "@tabler/icons-react";
import { getRouteApi, Link, Outlet } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { useMayChange, useMayEverywhere, useSession } from "../../app/session";
import { Card } from "../../parts/Card";
import { ButtonLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { Tabs, tab as tabClass } from "../../parts/Tabs";
import { Receivers } from "../people/Receivers";
import { AdvancedRoutes } from "./AdvancedRoutes";
import { Inhibitions } from "./Inhibitions";
import { Intervals } from "./Intervals";
import { Policies } from "./Policies";
import { Told } from "./Told";
import { type RoutesTab, routesTabs } from "./tabs";
import { Who } from "./Who";

const route = getRouteApi("/routes");
/** The kind that a tab is about. */
const kinds: Record<RoutesTab, string> = {
  policies: "policy",
  intervals: "time-interval",
  inhibitions: "inhibition",
  routes: "route",
  receivers: "receiver",
};

export function Routes() {
  const { t } = useTranslation();
  const { tab } = route.useSearch();
  // The tree spans all projects; a user limited to some sees only their objects.
  const whole = useMayEverywhere("viewer");
  const all = [undefined, ...routesTabs] as const;
  const tabs = whole ? all : all.filter((each) => each !== undefined && each !== "inhibitions");
  const shown = tab ?? (whole ? undefined : "policies");
  const kind = kinds[shown ?? "policies"];
  const may = useMayChange(kind);
  const project = useSession().session?.projects?.[0] ?? "";
  return (
    <Page
      title={t("routes.title")}
      lead={t("routes.lead")}
      actions={
        may ? (
          <ButtonLink
            to="/routes/$kind"
            params={{ kind }}
            search={true}
            leftSection={<IconPlus size={16} aria-hidden />}
          >
            {t(`routes.new.${shown ?? "policies"}`)}
          </ButtonLink>
        ) : null
      }
    >
      <Tabs label={t("routes.title")}>
        {tabs.map((each) => (
          <Link
            key={each ?? "tree"}
            to="/routes"
            search={(before) => ({ ...before, tab: each })}
            className={tabClass}
            // Without this, the first tab, which has no URL parameter, is always active.
            activeOptions={{ explicitUndefined: true }}
            activeProps={{}}
          >
            {t(`routes.tab.${each ?? "tree"}`)}
          </Link>
        ))}
      </Tabs>
      {shown === undefined ? <Told /> : null}
      {shown === "policies" ? <Policies /> : null}
      {shown === "policies" && !whole && project !== "" ? (
        <Card title={t("routes.who.in_effect")} note={t("routes.who.in_effect_note")}>
          <Who start={{ project }} />
        </Card>
      ) : null}
      {shown === "intervals" ? <Intervals /> : null}
      {shown === "inhibitions" ? <Inhibitions /> : null}
      {shown === "routes" ? <AdvancedRoutes /> : null}
      {shown === "receivers" ? <Receivers /> : null}
      <Outlet />
    </Page>
  );
}

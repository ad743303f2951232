/**
 * An unattended screen opened by a link: one large page, kept current while the link is valid. There is no account, and
 * so no portal around it.
 */
import { createMemoryHistory, createRootRoute, createRouter, RouterProvider } from "@tanstack/react-router";
import { lazy, Suspense, useEffect } from "react";
import { useTranslation } from "react-i18next";
import { showToken } from "../../api/http";
import type { WallPage } from "../../api/walls";
import { known, prefer } from "../../app/i18n";
import { Restart } from "../../app/Restart";
import { parse, type Raw, scope, stringify } from "../../app/search";
import { clock } from "../projects/words";
import { useHeartbeat } from "./useHeartbeat";
import { usePageRotation } from "./usePageRotation";
import style from "./Wall.module.css";

const WallDashboard = lazy(() => import("./WallDashboard"));
const WallOverview = lazy(() => import("./WallOverview"));

showToken(window.location.hash.slice(1));
const { language } = parse(window.location.search);
if (typeof language === "string") void prefer(known(language));

/** The content is made for the portal, so its links need a router; they all lead back to this page. */
const router = createRouter({
  routeTree: createRootRoute({
    component: Screen,
    notFoundComponent: Screen,
    errorComponent: Restart,
    validateSearch: (raw: Raw) => scope(raw),
  }),
  history: createMemoryHistory({ initialEntries: [`/${window.location.search}`] }),
  parseSearch: parse,
  stringifySearch: stringify,
});

export default function Wall() {
  useEffect(() => {
    // Opening another link in the same window changes only the fragment.
    const again = () => window.location.reload();
    window.addEventListener("hashchange", again);
    return () => window.removeEventListener("hashchange", again);
  }, []);
  return <RouterProvider router={router as never} />;
}

function Screen() {
  const { t, i18n } = useTranslation();
  const { view, hasEnded, staleSince } = useHeartbeat();
  usePageRotation();
  if (hasEnded) return <Whole title={t("wall.ended")} text={t("wall.ended_text")} />;
  if (view === undefined) return <Whole title={t("wall.opening")} text={t("wall.opening_text")} />;
  return (
    <div className={style.wall}>
      {staleSince === undefined ? null : (
        <p className={style.old} role="alert">
          {t("wall.old", { time: clock(new Date(staleSince).toISOString(), i18n.language) })}
        </p>
      )}
      <Suspense>
        <Page page={view.page} name={view.title} />
      </Suspense>
    </div>
  );
}

function Page({ page, name }: { page: WallPage; name: string }) {
  const [kind, dashboard = ""] = page.split("/");
  if (kind === "overview") return <WallOverview screen={name} />;
  return <WallDashboard screen={name} name={dashboard} isBuiltIn={kind === "built-in"} />;
}

/** Instead of the page. */
function Whole({ title, text }: { title: string; text: string }) {
  return (
    <main className={style.wall}>
      <div className={style.whole} role="alert">
        <h1>{title}</h1>
        <p>{text}</p>
      </div>
    </main>
  );
}

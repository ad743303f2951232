/** Around every screen: skip link, navigation, header, and word of a lost connection. */
import { Burger } from "@mantine/core";
import { useDisclosure, useHotkeys } from "@mantine/hooks";
import { IconHelp } from "@tabler/icons-react";
import { Link, Outlet, useNavigate, useRouterState, useSearch } from "@tanstack/react-router";
import { lazy, Suspense, useEffect, useRef } from "react";
import { useTranslation } from "react-i18next";
import { Connection } from "./Connection";
import { GoKeys } from "./GoKeys";
import { LanguageMenu } from "./LanguageMenu";
import { LiveDot } from "./LiveDot";
import { LiveProvider } from "./live";
import { Navigation } from "./Navigation";
import { ScopePicker } from "./ScopePicker";
import { SearchButton } from "./SearchButton";
import { SectionTabs } from "./SectionTabs";
import style from "./Shell.module.css";
import { SilencedCount } from "./SilencedCount";
import { ThemeToggle } from "./ThemeToggle";
import { UserMenu } from "./UserMenu";
import { usePreload } from "./usePreload";

const TabStatus = lazy(() => import("./TabStatus"));
const Toasts = lazy(() => import("./Toasts"));

export function Shell() {
  const { t } = useTranslation();
  const [open, { toggle, close }] = useDisclosure(false);
  const main = useRef<HTMLElement>(null);
  const path = useRouterState({ select: (state) => state.location.pathname });
  const wall = useSearch({ strict: false, select: ({ wall }) => wall === true });
  const navigate = useNavigate();
  const leave = () => void navigate({ to: ".", search: (before) => ({ ...before, wall: undefined }) });
  useHotkeys([["Escape", wall ? leave : close]]);
  usePreload();

  // biome-ignore lint/correctness/useExhaustiveDependencies: every navigation closes the menu
  useEffect(close, [path]);

  return (
    <LiveProvider>
      {wall ? null : (
        // A button: with a <base>, a link to #main would leave the page.
        <button type="button" className={style.skip} onClick={() => main.current?.focus()}>
          {t("shell.skip")}
        </button>
      )}
      <div className={style.frame} data-open={open || undefined} data-wall={wall || undefined}>
        {wall ? null : (
          <>
            <nav className={style.bar} aria-label={t("shell.navigation")}>
              <Navigation close={close} />
            </nav>
            {/* Only for the pointer: the keyboard has Escape and the close button. */}
            <div className={style.veil} aria-hidden="true" onClick={close} />
            <header className={style.header}>
              <span className={style.burger}>
                <Burger opened={open} onClick={toggle} size="sm" aria-label={t("shell.menu_open")} />
              </span>
              <ScopePicker />
              <div className={style.tools}>
                <SearchButton />
                <SilencedCount />
                <LiveDot />
                <LanguageMenu />
                <ThemeToggle />
                <Link to="/help" className={style.help} aria-label={t("nav.help")} title={t("nav.help")}>
                  <IconHelp size={19} stroke={1.75} aria-hidden />
                </Link>
                <UserMenu />
              </div>
            </header>
          </>
        )}
        <main ref={main} tabIndex={-1} className={style.main}>
          {wall ? (
            <button type="button" className={style.leave} onClick={leave}>
              {t("shell.leave_wall")}
            </button>
          ) : null}
          {wall ? null : <SectionTabs />}
          <Connection />
          <Outlet />
        </main>
      </div>
      <GoKeys />
      <Suspense>
        <Toasts />
        <TabStatus />
      </Suspense>
    </LiveProvider>
  );
}

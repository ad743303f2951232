/** Opens the search for monitors, pages and actions; so does Ctrl-K, also inside a field. */
import { useHotkeys } from "@mantine/hooks";
import { IconSearch } from "@tabler/icons-react";
import { lazy, Suspense, useState } from "react";
import { useTranslation } from "react-i18next";
import { texts } from "../app/i18n";
import style from "./Shell.module.css";

const CommandPalette = lazy(
  async () => (await Promise.all([import("./CommandPalette"), texts("palette")]))[0],
);

export function SearchButton() {
  const { t } = useTranslation();
  const [open, setOpen] = useState(false);
  useHotkeys([["mod+K", () => setOpen(true)]], [], true);
  return (
    <>
      <button
        type="button"
        className={style.search}
        aria-label={t("shell.search")}
        aria-keyshortcuts="Control+K Meta+K"
        onClick={() => setOpen(true)}
      >
        <IconSearch size={16} aria-hidden />
        <span>{t("shell.search")}</span>
        <kbd aria-hidden>{/Mac|iPhone|iPad/.test(navigator.userAgent) ? "⌘K" : "Ctrl K"}</kbd>
      </button>
      {open ? (
        <Suspense>
          <CommandPalette close={() => setOpen(false)} />
        </Suspense>
      ) : null}
    </>
  );
}

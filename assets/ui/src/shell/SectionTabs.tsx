/** The pages of the open section, where it has several. */
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import style from "./Shell.module.css";
import { useSections } from "./sections";

/** On a phone the row scrolls, and the open page may lie beyond its edge. */
function reveal(tab: HTMLAnchorElement | null) {
  if (tab?.parentElement) tab.parentElement.scrollLeft = tab.offsetLeft - tab.parentElement.clientWidth / 2;
}

export function SectionTabs() {
  const { t } = useTranslation();
  const { current, page } = useSections();
  const pages = current?.pages.filter((each) => !each.secondary || each === page) ?? [];
  if (pages.length < 2) return null;
  return (
    <nav className={style.tabs} aria-label={t("shell.section_pages")}>
      {pages.map((each) => (
        <Link
          key={each.to}
          to={each.to}
          activeOptions={{ exact: true, includeSearch: false }}
          ref={each === page ? reveal : undefined}
          aria-current={each === page ? "page" : undefined}
        >
          {t(each.tab ?? each.title)}
        </Link>
      ))}
    </nav>
  );
}

/** The left bar: one entry for each section. */
import { CloseButton } from "@mantine/core";
import { hashKey, useIsFetching, useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { alerts } from "../api/queries";
import { boot } from "../app/boot";
import { useScope } from "../app/useScope";
import { Mark } from "../parts/Mark";
import { bySeverity } from "../parts/severity";
import style from "./Navigation.module.css";
import { useSections } from "./sections";

export function Navigation({ close }: { close: () => void }) {
  const { t } = useTranslation();
  const { sections, current } = useSections();
  return (
    <>
      <div className={style.brand}>
        <Mark size={28} />
        <div>
          <div className={style.product}>{t("product")}</div>
          {boot.site === "" ? null : <div className={style.site}>{boot.site}</div>}
        </div>
        <CloseButton
          className={style.close}
          variant="transparent"
          aria-label={t("shell.menu_close")}
          onClick={close}
        />
      </div>
      <ul className={style.list}>
        {sections.map((section) => (
          <li key={section.title}>
            <Link
              to={section.pages[0]?.to ?? "/"}
              className={style.entry}
              activeOptions={{ exact: true, includeSearch: false }}
              aria-current={section === current ? "page" : undefined}
            >
              <section.icon size={18} stroke={1.75} aria-hidden />
              {t(section.title)}
              {section.title === "nav.alerts" ? <FiringCount /> : null}
            </Link>
          </li>
        ))}
      </ul>
      <p className={style.version}>{t("shell.version", { version: boot.version })}</p>
    </>
  );
}

/** Firing alerts in scope, as text beside the entry. */
function FiringCount() {
  const { t } = useTranslation();
  const count = alerts(useScope(), { state: "firing", limit: 1 });
  // Each such question makes every Alertmanager list all it has: the list itself goes first.
  const awaited = useIsFetching({
    queryKey: ["alerts", "list"],
    predicate: ({ state, queryHash }) => state.data === undefined && queryHash !== hashKey(count.queryKey),
  });
  const { data } = useQuery({ ...count, enabled: awaited === 0 });
  if (!data || data.total === 0) return null;
  const { critical } = bySeverity(data.facets?.severity ?? {});
  return (
    <span
      className={style.count}
      data-critical={critical > 0 || undefined}
      title={t("nav.firing", { count: data.total })}
    >
      {data.total}
    </span>
  );
}

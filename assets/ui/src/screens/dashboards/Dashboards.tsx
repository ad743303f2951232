/** All dashboards: by project, shared, and built-in. */
import { IconPlus, IconUpload } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, Link, Outlet } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { type DashboardLine, dashboards } from "../../api/dashboards";
import { projects } from "../../api/queries";
import { useMayChange } from "../../app/session";
import { useScope } from "../../app/useScope";
import { Ago } from "../../parts/Ago";
import { Card } from "../../parts/Card";
import { wordsOf } from "../../parts/dashboard/markup";
import { Empty } from "../../parts/Empty";
import { Loading } from "../../parts/Loading";
import { ButtonLink } from "../../parts/links";
import { Page } from "../../parts/Page";
import { SearchBox } from "../../parts/SearchBox";
import { Stale } from "../../parts/Stale";
import style from "./Dashboards.module.css";
import { BUILT_IN, foldersOf, SHARED } from "./folders";

const route = getRouteApi("/dashboards");

export function Dashboards() {
  const { t, i18n } = useTranslation();
  const { q } = route.useSearch();
  const navigate = route.useNavigate();
  const scope = useScope();
  const may = useMayChange("dashboard");
  const query = useQuery(dashboards(scope, q, i18n.language));
  const known = useQuery(projects()).data?.items ?? [];
  const called = (folder: string) => {
    if (folder === SHARED) return t("dashboards.shared");
    if (folder === BUILT_IN) return t("dashboards.built_in");
    return known.find(({ name }) => name === folder)?.spec.title || folder;
  };
  const { items = [], total = 0 } = query.data ?? {};
  return (
    <Page
      title={t("dashboards.title")}
      lead={t("dashboards.lead")}
      actions={
        may ? (
          <>
            <ButtonLink
              to="/dashboards/add/import"
              variant="default"
              leftSection={<IconUpload size={16} aria-hidden />}
            >
              {t("dashboards.import.action")}
            </ButtonLink>
            <ButtonLink to="/dashboards/add/new" leftSection={<IconPlus size={17} aria-hidden />}>
              {t("dashboards.new")}
            </ButtonLink>
          </>
        ) : undefined
      }
    >
      <SearchBox
        label={t("dashboards.search")}
        value={q ?? ""}
        search={(text) =>
          void navigate({ to: ".", search: (before) => ({ ...before, q: text }), replace: true })
        }
      />
      <Stale query={query} title={t("list.failed")} />
      {query.data === undefined ? (
        query.error ? null : (
          <Card>
            <Loading rows={8} />
          </Card>
        )
      ) : items.length === 0 ? (
        <Empty title={t("dashboards.no_match")} text={t("dashboards.no_match_text")} />
      ) : (
        foldersOf(items).map(({ folder, lines }) => (
          <Card key={folder} flush title={called(folder)}>
            <ul className={style.list}>
              {lines.map((line) => (
                <Line key={line.name} line={line} />
              ))}
            </ul>
          </Card>
        ))
      )}
      {total > items.length ? <p>{t("list.more", { shown: items.length, total })}</p> : null}
      <Outlet />
    </Page>
  );
}

function Line({ line }: { line: DashboardLine }) {
  const { t } = useTranslation();
  const { name, title, description, tags, panels, built_in, updated } = line;
  return (
    <li className={style.line}>
      <span className={style.what}>
        <Link
          className={style.link}
          to={built_in ? "/dashboards/built-in/$name" : "/dashboards/$name"}
          params={{ name }}
        >
          {title}
        </Link>
        {description ? <span className={style.about}>{wordsOf(description)}</span> : null}
      </span>
      <span className={style.side}>
        {tags.slice(0, 4).map((tag) => (
          <code key={tag} className={style.tag}>
            {tag}
          </code>
        ))}
        <span>{t("dashboards.panels", { count: panels })}</span>
        {updated ? <Ago at={updated} /> : null}
      </span>
    </li>
  );
}

/** A dashboard that comes with the product. */
import { useQuery } from "@tanstack/react-query";
import { getRouteApi } from "@tanstack/react-router";
import { useCallback } from "react";
import { useTranslation } from "react-i18next";
import { builtInDashboard } from "../../api/dashboards";
import { text } from "../../parts/dashboard/json";
import { Loading } from "../../parts/Loading";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import { Actions } from "./Actions";
import { Board } from "./Board";
import type { DashboardSearch } from "./search";
import { usePrint } from "./usePrint";

const route = getRouteApi("/dashboards/built-in/$name");

export function BuiltInOne() {
  const { t, i18n } = useTranslation();
  const { name } = route.useParams();
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const query = useQuery(builtInDashboard(name, i18n.language));
  const { isPrinting, print } = usePrint();
  const show = useCallback(
    (change: DashboardSearch, replace = false) =>
      void navigate({ to: ".", search: (before) => ({ ...before, ...change }), replace }),
    [navigate],
  );
  const { title = name, spec } = query.data ?? {};
  return (
    <Page
      title={title}
      lead={text(spec?.description)}
      actions={spec && !search.wall ? <Actions {...{ name, title, print }} model={spec} /> : undefined}
    >
      <Stale query={query} title={t("dashboards.one_failed")} />
      {spec ? (
        <Board
          {...{ search, show }}
          model={spec}
          isBuiltIn
          isWhole={isPrinting}
          isWall={search.wall === true}
        />
      ) : query.error ? null : (
        <Loading />
      )}
    </Page>
  );
}

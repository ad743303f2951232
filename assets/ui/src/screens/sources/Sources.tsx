/** External systems that provide targets. */
import { useQuery } from "@tanstack/react-query";
import { Link, Outlet } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { observedSources } from "../../api/sources";
import { AddLink } from "../../parts/AddLink";
import { Ago } from "../../parts/Ago";
import { ObjectList, TitleCell } from "../../parts/ObjectList";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import cells from "../../parts/Table.module.css";
import { StateChip } from "./StateChip";

export function Sources() {
  const { t } = useTranslation();
  const observed = useQuery(observedSources());
  const states = observed.data;
  return (
    <Page
      title={t("sources.title")}
      lead={t("sources.lead")}
      actions={<AddLink kind="source" to="/sources/new" text={t("sources.add")} />}
    >
      <Stale query={observed} title={t("sources.failed")} />
      <ObjectList
        kind="source"
        label={t("sources.title")}
        empty={{ title: t("sources.none"), text: t("sources.none_text") }}
        head={
          <tr>
            <th>{t("sources.state_head")}</th>
            <th>{t("sources.name")}</th>
            <th>{t("sources.found")}</th>
            <th data-wide>{t("sources.type")}</th>
            <th data-wide>{t("sources.asked")}</th>
          </tr>
        }
        row={(source) => {
          const seen = states?.find(({ name }) => name === source.name);
          return (
            <tr key={source.name}>
              <td>{states ? <StateChip state={seen?.state ?? "unknown"} /> : "–"}</td>
              <TitleCell object={source}>
                <Link to="/sources/$name" params={{ name: source.name }} className={cells.link}>
                  {source.spec.title || source.name}
                </Link>
              </TitleCell>
              <td>{seen?.at ? seen.found : "–"}</td>
              <td data-wide>{t(`sources.types.${source.spec.type}`)}</td>
              <td data-wide data-quiet>
                {seen?.at ? <Ago at={seen.at} /> : "–"}
              </td>
            </tr>
          );
        }}
      />
      <Outlet />
    </Page>
  );
}

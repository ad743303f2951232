/** The available packs and the services that use them. */
import { useQuery } from "@tanstack/react-query";
import { Link, Outlet } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { packs } from "../../api/packs";
import { known } from "../../app/i18n";
import { Card } from "../../parts/Card";
import { Loading } from "../../parts/Loading";
import { Page } from "../../parts/Page";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";
import style from "./Packs.module.css";

/** The number of services named; the rest are counted. */
const NAMED = 5;

export function Packs() {
  const { t, i18n } = useTranslation();
  const all = useQuery(packs(known(i18n.language)));
  const head = (
    <tr>
      <th>{t("packs.what")}</th>
      <th>{t("packs.services")}</th>
    </tr>
  );
  return (
    <Page title={t("packs.title")} lead={t("packs.lead")}>
      <Stale query={all} title={t("packs.failed")} />
      {all.data ? (
        <Card flush>
          <Table label={t("packs.title")} head={head}>
            {all.data.map(({ name, title, about, services, version, update }) => (
              <tr key={name}>
                <td>
                  <Link to="/packs/$name" params={{ name }} search={{}} className={cells.link}>
                    {title}
                  </Link>
                  <div className={style.quiet}>{about}</div>
                  {version ? <div className={style.quiet}>{t("packs.version", { version })}</div> : null}
                  {update ? <div>{t("packs.update_available", { version: update })}</div> : null}
                </td>
                <td data-quiet={services.length === 0 || undefined}>
                  {services.length === 0
                    ? "–"
                    : services
                        .slice(0, NAMED)
                        .map((service) => service.title || service.name)
                        .join(", ")}
                  {services.length > NAMED ? (
                    <div className={style.quiet}>{t("packs.more", { count: services.length - NAMED })}</div>
                  ) : null}
                </td>
              </tr>
            ))}
          </Table>
        </Card>
      ) : all.error ? null : (
        <Loading rows={10} />
      )}
      <Outlet />
    </Page>
  );
}

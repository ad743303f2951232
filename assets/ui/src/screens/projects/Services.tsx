/** A project's applications that get requests, with the share that fails; the worst first. */
import { useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { monitors } from "../../api/monitors";
import { Card } from "../../parts/Card";
import { Table } from "../../parts/Table";
import { FailedShare } from "../monitors/FailedShare";

/** Those with alerts come first in the list. */
const READ = 50;
const SHOWN = 10;

export default function Services({ project }: { project: string }) {
  const { t } = useTranslation();
  const { data } = useQuery(monitors({ project }, { type: "application", limit: READ }));
  const services = (data?.items ?? []).flatMap(({ id, title, failed_share: share }) =>
    share == null ? [] : [{ id, title, share }],
  );
  if (services.length === 0) return null;
  services.sort((a, b) => b.share - a.share);
  const head = (
    <tr>
      <th>{t("form.name")}</th>
      <th data-number>{t("monitor.failed_share_help")}</th>
    </tr>
  );
  return (
    <Card title={t("projects.services")} flush>
      <Table label={t("projects.services")} head={head}>
        {services.slice(0, SHOWN).map(({ id, title, share }) => (
          <tr key={id}>
            <td data-break>
              <Link to="/monitors/$id" params={{ id }} search={{}}>
                {title}
              </Link>
            </td>
            <td data-number>
              <FailedShare share={share} />
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}

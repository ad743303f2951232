/** The maintenance and the dependencies of one monitor, if it has any. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { dependencies, maintenances } from "../../api/maintenance";
import { Card } from "../../parts/Card";
import { Stale } from "../../parts/Stale";
import { Table } from "../../parts/Table";
import { DependencyRow } from "../dependencies/DependencyRow";
import { MaintenanceRow } from "./MaintenanceRow";

export function MonitorMaintenance({ id }: { id: string }) {
  const { t } = useTranslation();
  const [windows, parents] = [useQuery(maintenances(id)), useQuery(dependencies(id))];
  if ([windows, parents].every(({ data, error }) => !data?.items.length && !error)) return null;
  return (
    <Card title={t("maintenance.of_monitor")} flush>
      <Stale query={windows.error ? windows : parents} title={t("list.failed")} />
      <Table label={t("maintenance.of_monitor")} head={null}>
        {windows.data?.items.map((it, at) => (
          <MaintenanceRow key={it.name || at} maintenance={it} />
        ))}
        {parents.data?.items.map((it, at) => (
          <DependencyRow key={it.name || at} dependency={it} />
        ))}
      </Table>
    </Card>
  );
}

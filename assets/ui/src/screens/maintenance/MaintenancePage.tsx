/** What keeps monitors from notifying: all maintenance and all dependencies. */
import { useTranslation } from "react-i18next";
import { Page } from "../../parts/Page";
import { DependencyList } from "../dependencies/DependencyList";
import { MaintenanceList } from "./MaintenanceList";

export function MaintenancePage() {
  const { t } = useTranslation();
  return (
    <Page title={t("nav.maintenance")}>
      <MaintenanceList />
      <DependencyList />
    </Page>
  );
}

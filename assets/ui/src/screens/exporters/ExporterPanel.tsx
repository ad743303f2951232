import { useTranslation } from "react-i18next";
import { ObjectPanel } from "../../parts/form/ObjectPanel";
import panel from "../../parts/Panel.module.css";
import { Deployment } from "./Deployment";
import { ExporterForm } from "./ExporterForm";
import { Installed } from "./Installed";
import { OnHosts } from "./OnHosts";
import { VersionRollout } from "./VersionRollout";

export function ExporterPanel({ name, close }: { name: string; close: () => void }) {
  const { t } = useTranslation();
  return (
    <ObjectPanel key={name} kind="exporter" name={name} title={name} close={close}>
      {(existing) =>
        existing === undefined ? null : (
          <>
            <Installed exporter={existing} />
            <Deployment name={name} />
            <VersionRollout name={name} />
            <OnHosts name={name} />
            <h3 className={panel.section}>{t("exporters.settings")}</h3>
            <ExporterForm existing={existing} close={close} />
          </>
        )
      }
    </ObjectPanel>
  );
}

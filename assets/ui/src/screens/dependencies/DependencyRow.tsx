import { lazy } from "react";
import { useTranslation } from "react-i18next";
import type { ObservedDependency } from "../../api/maintenance";
import { useMayChangeThis } from "../../app/session";
import { nameList } from "../../parts/nameList";
import { EditButton } from "../maintenance/EditButton";
import { DeleteButton, SuppressionRow } from "../silences/SuppressionRow";

const DependencyDialog = lazy(async () => ({
  default: (await import("./DependencyDialog")).DependencyDialog,
}));

export function DependencyRow({ dependency }: { dependency: ObservedDependency }) {
  const { t, i18n } = useTranslation();
  const { name, project, parent, monitors, unmatched, outside_scope } = dependency;
  const may = useMayChangeThis("dependency", { project }) && !outside_scope;
  const title = parent
    ? t("dependencies.behind", { parent: parent.title })
    : t(outside_scope ? "dependencies.behind_other_project" : "dependencies.no_parent");
  const names = nameList(monitors, i18n.language) || (outside_scope ? t("dependencies.other_projects") : "");
  const actions = (
    <>
      <EditButton
        kind="dependency"
        name={name}
        dialog={(object, close) => <DependencyDialog stored={{ object, parent, monitors }} onClose={close} />}
      />
      <DeleteButton
        title={t("dependencies.delete")}
        words={[t("dependencies.delete_words", { names })]}
        documents={[{ kind: "dependency", name, delete: true }]}
        said={t("dependencies.deleted")}
      />
    </>
  );
  const notes = [unmatched.length > 0 && t("maintenance.unmatched", { names: unmatched.join(", ") })];
  return (
    <SuppressionRow kind="dependency" title={title} notes={notes} actions={may && actions}>
      <span>{names}</span>
    </SuppressionRow>
  );
}

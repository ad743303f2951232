/** Who installed an exporter, and when. */
import { Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import type { ExporterResource } from "../../api/hosts";
import { history } from "../../api/queries";
import { absolute } from "../../parts/time";

export function Installed({ exporter: { name, created, updated, by } }: { exporter: ExporterResource }) {
  const { t, i18n } = useTranslation();
  const isChanged = updated !== created;
  const changes = useQuery({ ...history({ kind: "exporter", name }), enabled: isChanged }).data;
  // The history may not reach back so far.
  const who = isChanged ? changes?.items.find(({ action }) => action === "create")?.actor : by;
  const at = absolute(Date.parse(created), i18n.language);
  return (
    <Text size="sm">{who ? t("exporters.installed_by", { at, who }) : t("exporters.installed", { at })}</Text>
  );
}

/** The line that installs windows_exporter and registers the machine. */

import { Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { hostInstaller } from "../../api/hosts";
import { useMayEverywhere } from "../../app/session";
import { CopyableText } from "../../parts/OneTimeSecret";
import panel from "../../parts/Panel.module.css";
import { Stale } from "../../parts/Stale";

export function WindowsLine() {
  const { t } = useTranslation();
  const isAdmin = useMayEverywhere("admin");
  const installer = useQuery({ ...hostInstaller(), enabled: isAdmin });
  return (
    <>
      <h3 className={panel.section}>{t("packs.windows_title")}</h3>
      <Stack gap="sm">
        <Text size="sm">{isAdmin ? t("packs.windows_run") : t("packs.windows_admin")}</Text>
        <Stale query={installer} title={t("packs.windows_failed")} />
        {installer.data ? <CopyableText value={installer.data.windows_line} /> : null}
        {installer.data && !installer.data.pin ? (
          <Text size="sm" c="dimmed">
            {t("packs.windows_plain")}
          </Text>
        ) : null}
      </Stack>
    </>
  );
}

/** Leads to the choice of what to monitor, for those who may add anything. */
import { IconPlus } from "@tabler/icons-react";
import { useNavigate } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { useMayChange } from "../../app/session";
import { ButtonLink } from "../../parts/links";
import { useKeys } from "../../shell/keys";

export function AddMonitorLink({ size = "sm", project }: { size?: string; project?: string }) {
  const { t } = useTranslation();
  const navigate = useNavigate();
  const may = [useMayChange("target"), useMayChange("exporter"), useMayChange("job")].some(Boolean);
  const link = { to: "/monitors/add", search: project ? { project } : {} } as const;
  useKeys(may ? [{ key: "n", text: t("monitor.add"), act: () => void navigate(link) }] : []);
  if (!may) return null;
  return (
    <ButtonLink {...link} size={size} leftSection={<IconPlus size={16} aria-hidden />}>
      {t("monitor.add")}
    </ButtonLink>
  );
}

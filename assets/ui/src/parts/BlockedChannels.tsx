/** Channels that could not deliver, because nodes may not connect to their addresses. */
import { Alert } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { Plan } from "../api/types";
import { useMayEverywhere } from "../app/session";

export function BlockedChannels({ blocked }: { blocked: NonNullable<Plan["blocked"]> }) {
  const { t } = useTranslation();
  const isAdmin = useMayEverywhere("admin");
  const addresses = blocked.map(({ address }) => address).join(", ");
  return (
    <Alert color="yellow" variant="outline" role="alert" title={t("plan.blocked.title")}>
      {t("plan.blocked.why", { addresses })} {t(isAdmin ? "plan.blocked.admin" : "plan.blocked.others")}
    </Alert>
  );
}

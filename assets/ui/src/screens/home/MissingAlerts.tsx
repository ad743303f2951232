/** How many monitors lack an outage alert, with the action that adds them. */
import { Alert, Group } from "@mantine/core";
import { IconBellOff } from "@tabler/icons-react";
import { useQuery } from "@tanstack/react-query";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { missingAlerts } from "../../api/monitors";
import { useMayChangeShared } from "../../app/session";

// It brings the code of forms, which most overviews never need.
const AddMissingAlerts = lazy(async () => ({
  default: (await import("../packs/AddMissingAlerts")).AddMissingAlerts,
}));

export function MissingAlerts() {
  const { t } = useTranslation();
  const { data } = useQuery(missingAlerts());
  const mayAdd = useMayChangeShared("rule-group");
  if (!data?.monitors) return null;
  const byRole = mayAdd ? "add_help" : "ask";
  const advice = data.packs.length > 0 ? byRole : "write_rules";
  return (
    <Alert
      color="yellow"
      variant="outline"
      role="status"
      icon={<IconBellOff aria-hidden />}
      title={t("home.missing.title", { count: data.monitors })}
    >
      <Group justify="space-between">
        {t(`home.missing.${advice}`, { packs: data.packs.join(", ") })}
        <Suspense>{advice === "add_help" ? <AddMissingAlerts /> : null}</Suspense>
      </Group>
    </Alert>
  );
}

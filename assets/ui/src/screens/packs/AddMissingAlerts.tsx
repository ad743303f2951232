/** Adds the packs' alerts for all monitors that lack an outage alert. */
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import { addMissingAlerts } from "../../api/packs";
import { known } from "../../app/i18n";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";

export function AddMissingAlerts() {
  const { t, i18n } = useTranslation();
  const { save, busy, error } = useSave();
  const add = () => save(t("home.missing.added"), () => addMissingAlerts(known(i18n.language)));
  return (
    <>
      <Button size="xs" loading={busy} onClick={() => void add()}>
        {t("home.missing.add")}
      </Button>
      {error ? <ProblemBox error={error} title={t("home.missing.failed")} /> : null}
    </>
  );
}

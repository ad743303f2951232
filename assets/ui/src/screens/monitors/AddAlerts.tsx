/** Adds the alerts of the pack that is offered for a monitor. */
import { Button } from "@mantine/core";
import { useTranslation } from "react-i18next";
import type { Monitor } from "../../api/monitors";
import { addAlerts } from "../../api/packs";
import { known } from "../../app/i18n";
import { useMayChangeShared, useMayChangeThis } from "../../app/session";
import { ButtonLink } from "../../parts/links";
import { ProblemBox } from "../../parts/Problem";
import { useSave } from "../../parts/useSave";
import style from "./Monitors.module.css";

export function AddAlerts({ pack, monitor }: { pack: string; monitor: Monitor }) {
  const { t, i18n } = useTranslation();
  const may = useMayChangeShared("rule-group");
  const { save, busy, error } = useSave();
  const mayWriteRule = useMayChangeThis("rule-group", monitor);
  const alerts = monitor.offered_alerts?.join(", ");
  if (!may && alerts) return null;
  if (!may && mayWriteRule && monitor.type === "application" && monitor.source.kind === "target") {
    const search = { project: monitor.project, expr: `up{${monitor.matchers.join(",")}} == 0` };
    return (
      <ButtonLink to="/rules/new" search={search} size="xs" mt="sm">
        {t("monitors.add_alerts")}
      </ButtonLink>
    );
  }
  if (!may) return <p className={style.quiet}>{t("monitors.ask_for_alerts")}</p>;
  return (
    <>
      <p className={style.quiet}>
        {alerts ? t("monitors.offered_alerts", { alerts }) : t("monitors.add_alerts_note")}
      </p>
      <Button
        size="xs"
        mt="sm"
        loading={busy}
        onClick={() => void save(t("monitors.alerts_added"), () => addAlerts(pack, known(i18n.language)))}
      >
        {t("monitors.add_alerts")}
      </Button>
      {error ? <ProblemBox error={error} title={t("monitors.add_alerts_failed")} /> : null}
    </>
  );
}

/** The top of a monitor's page: its state, since when, why, and who knows. */
import { Anchor, Group } from "@mantine/core";
import { useMutation, useQuery } from "@tanstack/react-query";
import { Link } from "@tanstack/react-router";
import { lazy, Suspense, useEffect } from "react";
import { useTranslation } from "react-i18next";
import { checkMonitor, type Monitor, type MonitorEventList } from "../../api/monitors";
import { alert as alertQuery } from "../../api/queries";
import { texts } from "../../app/i18n";
import { useMayChange } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { monitorStateIcon } from "../../parts/Chip";
import { handlerWords } from "../../parts/handlerWords";
import { duration } from "../../parts/number";
import { ProblemBox } from "../../parts/Problem";
import { absolute, useNow } from "../../parts/time";
import { useReceiverNames } from "../../parts/useReceiverNames";
import { notifiedOf } from "../alerts/notified";
import { QuickActions } from "../alerts/QuickActions";
import { percent } from "../projects/words";
import { AddAlerts } from "./AddAlerts";
import { DayBar } from "./DayBar";
import style from "./MonitorPage.module.css";
import { reasonOf } from "./reasonOf";
import { stateSince } from "./stateSince";

const WebsiteAdvice = lazy(async () => {
  const [module] = await Promise.all([import("../packs/WebsiteTrial"), texts("packs")]);
  return { default: module.WebsiteAdvice };
});

interface MonitorStatusProps {
  monitor: Monitor;
  events: MonitorEventList | undefined;
  edit: () => void;
}

export function MonitorStatus({ monitor, events, edit }: MonitorStatusProps) {
  const { t, i18n } = useTranslation();
  const { state, reason, error, behind, n_behind, pack, service } = monitor;
  const [now, since] = [useNow(), stateSince(monitor, events?.items ?? [])];
  const mayEdit = useMayChange("target");
  const Icon = monitorStateIcon(state);
  const word = t(`monitor.state.${state}`);
  return (
    <section className={style.status} data-state={state} aria-label={t("alerts.column.state")}>
      <div className={style.now}>
        <p className={style.state} title={since ? absolute(since, i18n.language) : undefined}>
          <Icon size={26} aria-hidden />
          {since
            ? t("monitors.state_for", {
                state: word,
                time: duration(Math.max(0, now - since) / 1000, i18n.language),
              })
            : word}
        </p>
        <p className={style.reason}>{reasonOf(monitor)}</p>
        {error && !reason.includes(error) ? <code className={style.quiet}>{error}</code> : null}
        {state === "down" && pack === "http" && service && mayEdit ? (
          <Suspense>
            <WebsiteAdvice service={service} address={monitor.address} reason={reason} edit={edit} />
          </Suspense>
        ) : null}
        {behind ? (
          <Link to="/monitors/$id" params={{ id: behind.id }} search={{}}>
            {t("monitors.behind_parent", { parent: behind.title })}
          </Link>
        ) : null}
        {n_behind > 0 ? (
          <Link to="/monitors" search={{ behind: monitor.id }}>
            {t("monitor.n_behind", { count: n_behind })}
          </Link>
        ) : null}
        {state === "paused" ? null : <WhoKnows monitor={monitor} />}
        {monitor.offered_pack && monitor.offered_alerts ? (
          <div>
            <AddAlerts pack={monitor.offered_pack} monitor={monitor} />
          </div>
        ) : null}
      </div>
      <Availability monitor={monitor} month={events?.availability} />
    </section>
  );
}

function WhoKnows({ monitor }: { monitor: Monitor }) {
  const { t, i18n } = useTranslation();
  const { alerts, held_back, notifies, down_alerts, offered_pack } = monitor;
  const mayRoute = useMayChange("route");
  const firing = alerts.find(({ state }) => state === "firing");
  if (firing) return <Handling fingerprint={firing.fingerprint} />;
  if (held_back.length > 0)
    return held_back.map((kind) => <p key={kind}>{t(`monitors.held_back.${kind}`)}</p>);
  if (down_alerts.length === 0) {
    return (
      <div>
        <p className={style.warning}>{t("monitors.no_alert")}</p>
        {offered_pack ? (
          <AddAlerts pack={offered_pack} monitor={monitor} />
        ) : (
          <p>{t("monitors.no_alert_note")}</p>
        )}
      </div>
    );
  }
  if (notifies.length === 0) {
    return (
      <p className={style.warning}>
        {t("monitors.nobody_note")} {mayRoute ? <Link to="/recipients">{t("nav.recipients")}</Link> : null}
      </p>
    );
  }
  const receivers = new Intl.ListFormat(i18n.language).format(notifies.map(({ title }) => title));
  return (
    <p>{t(monitor.state === "down" ? "monitors.will_notify" : "monitors.would_notify", { receivers })}</p>
  );
}

function Handling({ fingerprint }: { fingerprint: string }) {
  const { t } = useTranslation();
  const { data: alert } = useQuery(alertQuery(fingerprint));
  const namesOf = useReceiverNames();
  if (alert === undefined) return null;
  const { told, receivers } = notifiedOf(alert, { items: alert.receipts });
  return (
    <>
      <p className={told === "delivered" ? undefined : style.warning}>
        {t(`monitors.notified.${told}`, { receivers: namesOf(receivers) })}{" "}
        {alert.acknowledged ? <b>{handlerWords(t, alert.acknowledged)}</b> : null}
      </p>
      <Group gap="xs" mt={4}>
        <QuickActions alert={alert} isPrimary />
        <Link to="/alerts/$fingerprint" params={{ fingerprint }} search={{}}>
          {t("monitors.open_alert")}
        </Link>
      </Group>
    </>
  );
}

function Availability({ monitor, month }: { monitor: Monitor; month: number | null | undefined }) {
  const { t, i18n } = useTranslation();
  const check = useMutation({ mutationFn: () => checkMonitor(monitor.id) });
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new state outdates the result of a check
  useEffect(check.reset, [monitor.state]);
  const share = (value: number | null | undefined) => (value == null ? "–" : percent(value, i18n.language));
  const result = check.data;
  return (
    <div className={style.past}>
      <dl className={style.shares}>
        <div>
          <dt>{t("monitors.uptime_day")}</dt>
          <dd>{share(monitor.availability)}</dd>
        </div>
        <div>
          <dt>{t("monitors.uptime_month")}</dt>
          <dd>{share(month)}</dd>
        </div>
      </dl>
      <DayBar monitor={monitor} large />
      <div className={style.axis}>
        {monitor.state === "paused" && !monitor.last_scrape ? null : (
          <span>
            {t("monitors.last_check")} <Ago at={monitor.last_scrape} focusable />
          </span>
        )}
        {monitor.state === "paused" ? null : (
          <Anchor
            component="button"
            type="button"
            size="sm"
            disabled={check.isPending}
            onClick={() => check.mutate()}
          >
            {t("monitors.check")}
          </Anchor>
        )}
      </div>
      <p role="status" className={style.quiet}>
        {result
          ? t(`monitors.result.${result.fresh ? (result.up ? "up" : "down") : "last"}`, {
              reason: result.reason,
            })
          : null}
      </p>
      {check.error ? <ProblemBox error={check.error} title={t("monitors.check_failed")} /> : null}
    </div>
  );
}

/** The drawer of one alert: what it says, who handles it, its graph, and who was notified. */

import { Anchor, Text, Tooltip, UnstyledButton } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, useNavigate } from "@tanstack/react-router";
import { lazy, Suspense } from "react";
import { useTranslation } from "react-i18next";
import { alert } from "../../api/queries";
import type { Alert } from "../../api/types";
import { texts } from "../../app/i18n";
import { useMayChange } from "../../app/session";
import { Ago } from "../../parts/Ago";
import { alertSince, alertText } from "../../parts/alertText";
import { AlertStateChip, SeverityChip } from "../../parts/Chip";
import { CopyButton } from "../../parts/Copy";
import { Facts } from "../../parts/Facts";
import { LabelChip } from "../../parts/Labels";
import { Loading } from "../../parts/Loading";
import { TextLink } from "../../parts/links";
import { Panel } from "../../parts/Panel";
import panel from "../../parts/Panel.module.css";
import { Stale } from "../../parts/Stale";
import { safeLink } from "../../parts/safeLink";
import { subjectOf } from "../../parts/subjectOf";
import { useReceiverNames } from "../../parts/useReceiverNames";
import { AlertHandling } from "./AlertHandling";
import style from "./Alerts.module.css";
import { Comment } from "./Comment";
import { SilenceMenu } from "./QuickActions";
import { Receipts } from "./Receipts";
import { SilencedBy } from "./SilencedBy";

const AlertGraph = lazy(async () => {
  const [module] = await Promise.all([import("./AlertGraph"), texts("graphs")]);
  return module;
});

const AlertThreshold = lazy(async () => {
  const [module] = await Promise.all([import("../thresholds/AlertThreshold"), texts("thresholds")]);
  return module;
});

const route = getRouteApi("/alerts/$fingerprint");

export function AlertOne() {
  const { t } = useTranslation();
  const { fingerprint } = route.useParams();
  const navigate = useNavigate();
  const query = useQuery(alert(fingerprint));
  const close = () => void navigate({ to: "/alerts", search: true });
  return (
    <Panel title={query.data?.title ?? query.data?.name ?? t("alerts.one")} close={close}>
      <Stale query={query} title={t("alerts.one_failed")} />
      {query.data === undefined ? query.error ? null : <Loading /> : <Details alert={query.data} />}
    </Panel>
  );
}

function Details({ alert: one }: { alert: Alert }) {
  const { t } = useTranslation();
  const may = useMayChange("silence");
  const namesOf = useReceiverNames();
  const mayTune = useMayChange("threshold");
  const { detail } = alertText(one);
  const { summary: _, description, runbook_url: book = "", ...annotations } = one.annotations;
  const { first_step: step, first_command: command, ...others } = annotations;
  const runbook = safeLink(book);
  // Other annotations are shown as they are.
  const rest = runbook || book === "" ? others : { ...others, runbook_url: book };
  const phase: string = one.state;
  const over = phase === "resolved" || phase === "inactive";
  return (
    <>
      <div className={style.chips}>
        <SeverityChip severity={one.severity} />
        <AlertStateChip alert={one} />
        <Text span size="sm" c="dimmed">
          <Ago
            at={over ? one.updated_at : alertSince(one)}
            focusable
            phrase={(time) => t(over ? "alerts.over_since" : "alerts.since", { time })}
          />
        </Text>
      </div>
      {one.ending ? <p className={style.more}>{t("alerts.ending_help")}</p> : null}
      {one.monitor ? (
        <p className={style.more}>
          <TextLink to="/monitors/$id" params={{ id: one.monitor.id }} search={{}} fw={650}>
            {subjectOf(one)}
          </TextLink>
        </p>
      ) : null}
      {detail ? <p className={one.title ? style.detail : style.lead}>{detail}</p> : null}
      {one.finding ? <p className={style.finding}>{one.finding}</p> : null}
      {description ? (
        <Text size="sm" c="dimmed" mt={4}>
          {description}
        </Text>
      ) : null}
      {runbook ? (
        <p className={style.more}>
          <Anchor href={runbook} size="sm" fw={650} target="_blank" rel="noreferrer">
            {t("alerts.runbook")}
          </Anchor>
        </p>
      ) : null}
      {over ? null : (
        <AlertHandling alert={one}>
          {may ? <SilenceMenu alert={one} /> : null}
          {mayTune && one.monitor ? (
            <Suspense>
              <AlertThreshold
                alert={one.name}
                labels={one.labels}
                monitor={{ id: one.monitor.id, title: subjectOf(one) ?? "", project: one.project }}
              />
            </Suspense>
          ) : null}
        </AlertHandling>
      )}
      {over ? null : <FirstStep text={step} command={command} />}
      <p className={style.more}>
        <TextLink size="sm" to="/notifications" search={{ fingerprint: one.fingerprint }}>
          {t("alerts.of_alert")}
        </TextLink>
      </p>
      <Suspense fallback={<Loading rows={6} />}>
        <AlertGraph alert={one} over={over} />
      </Suspense>
      <h3 className={panel.section}>{t("alerts.receipts")}</h3>
      <Receipts alert={one} />
      {may ? <Comment fingerprint={one.fingerprint} /> : null}
      <h3 className={panel.section}>{t("alerts.labels")}</h3>
      <LabelFilters labels={one.labels} />
      {Object.keys(rest).length > 0 ? (
        <>
          <h3 className={panel.section}>{t("alerts.annotations")}</h3>
          <Facts
            facts={Object.entries(rest).map(([name, value]) => [name, <Value key={name} text={value} />])}
          />
        </>
      ) : null}
      <h3 className={panel.section}>{t("alerts.more")}</h3>
      <Facts
        facts={[
          [
            t("alerts.fingerprint"),
            <span key="fingerprint" className={style.pair}>
              <code>{one.fingerprint}</code>
              <CopyButton value={one.fingerprint} />
            </span>,
          ],
          [t("alerts.receivers"), namesOf(one.receivers) || t("alerts.no_receiver")],
          [t("alerts.silenced_by"), <SilencedBy key="silenced" alert={one} />],
        ]}
      />
    </>
  );
}

function FirstStep({ text, command }: { text: string | undefined; command: string | undefined }) {
  const { t } = useTranslation();
  if (!text && !command) return null;
  return (
    <>
      <h3 className={panel.section}>{t("alerts.first_step")}</h3>
      <Text size="sm">{text}</Text>
      {command ? (
        <p className={style.command}>
          <code>{command}</code>
          <CopyButton value={command} />
        </p>
      ) : null}
    </>
  );
}

/** Labels that filter the list when pressed. */
function LabelFilters({ labels }: { labels: Record<string, string> }) {
  const { t } = useTranslation();
  const navigate = useNavigate();
  return (
    <div className={style.chips}>
      {Object.entries(labels).map(([name, value]) => (
        <Tooltip key={name} label={t("alerts.filter_by", { value })}>
          <UnstyledButton
            className={style.filter}
            onClick={() => void navigate({ to: "/alerts", search: (before) => ({ ...before, q: value }) })}
          >
            <LabelChip name={name} value={value} />
          </UnstyledButton>
        </Tooltip>
      ))}
    </div>
  );
}

function Value({ text }: { text: string }) {
  const link = safeLink(text);
  if (link === undefined) return text;
  return (
    <Anchor href={link} size="sm" target="_blank" rel="noreferrer">
      {text}
    </Anchor>
  );
}

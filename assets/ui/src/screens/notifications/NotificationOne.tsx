/** A notification's drawer: its content, its recipients, and every attempt with its response. */

import { Group } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { getRouteApi, Link, useNavigate } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { notifications } from "../../api/notifications";
import type { Receipt, ReceiptAttempt } from "../../api/types";
import { useScope } from "../../app/useScope";
import { Ago } from "../../parts/Ago";
import { Chip, SeverityChip } from "../../parts/Chip";
import { CopyButton } from "../../parts/Copy";
import { Empty } from "../../parts/Empty";
import { Facts } from "../../parts/Facts";
import { Loading } from "../../parts/Loading";
import { Panel } from "../../parts/Panel";
import panel from "../../parts/Panel.module.css";
import { answerOf, answerWords, isWaiting } from "../../parts/receipt";
import { ServiceResponse } from "../../parts/ServiceResponse";
import { Stale } from "../../parts/Stale";
import { subjectOf } from "../../parts/subjectOf";
import cells from "../../parts/Table.module.css";
import { wayKey } from "../../parts/useReach";
import { useReceiverNames } from "../../parts/useReceiverNames";
import { ChannelLink } from "../channels/ChannelLink";
import { SIZE } from "./Notifications";
import style from "./Notifications.module.css";
import { personFacts, Waits } from "./Person";
import { looks } from "./state";

const list = getRouteApi("/notifications");
const route = getRouteApi("/notifications/$id");

export function NotificationOne() {
  const { t } = useTranslation();
  const { id } = route.useParams();
  const { state, receiver, channel, fingerprint, before } = list.useSearch();
  const navigate = useNavigate();
  // The same page of the list: one request for both.
  const query = useQuery(
    notifications(useScope(), { state, receiver, channel, fingerprint, before, limit: SIZE }),
  );
  const receipt = query.data?.items.find((each) => each.id === id);
  const close = () => void navigate({ to: "/notifications", search: true });
  return (
    <Panel title={t("notifications.one")} close={close}>
      <Stale query={query} title={t("notifications.failed")} />
      {receipt ? (
        <Details receipt={receipt} />
      ) : query.data === undefined ? (
        query.error ? null : (
          <Loading />
        )
      ) : (
        <Empty title={t("notifications.gone")} text={t("notifications.gone_text")} />
      )}
    </Panel>
  );
}

function Details({ receipt }: { receipt: Receipt }) {
  const { t } = useTranslation();
  const [tone, icon] = looks[receipt.state];
  const receiver = useReceiverNames()([receipt.receiver]);
  return (
    <>
      <Group gap="sm">
        <Chip tone={tone} icon={icon} text={t(`receipt.${receipt.state}`)} />
        <span className={style.quiet}>
          <Ago at={receipt.at} focusable />
        </span>
      </Group>
      {isWaiting(receipt) ? (
        <Waits receipt={receipt} />
      ) : receipt.reason ? (
        <p className={style.bad}>{answerWords(t, answerOf(receipt))}</p>
      ) : null}
      <h3 className={panel.section}>{t("notifications.attempts")}</h3>
      {receipt.attempts.length === 0 ? (
        <p className={style.quiet}>
          {t(receipt.state === "pending" ? "notifications.no_attempt" : "notifications.never_attempted")}
        </p>
      ) : null}
      <ol className={style.attempts}>
        {receipt.attempts.map((attempt) => (
          <Attempt key={attempt.n} attempt={attempt} />
        ))}
      </ol>
      <h3 className={panel.section}>{t("notifications.column.alerts")}</h3>
      {receipt.test ? <p className={style.quiet}>{t("notifications.test_about")}</p> : null}
      <ol className={style.attempts}>
        {receipt.alerts.map((alert) => (
          <li key={`${alert.fingerprint} ${alert.status}`}>
            <Group gap="xs">
              <SeverityChip severity={alert.severity} />
              <Link
                to="/alerts/$fingerprint"
                params={{ fingerprint: alert.fingerprint }}
                className={cells.link}
              >
                {alert.title ?? alert.name}
              </Link>
              <span className={style.quiet}>
                {[alert.project, alert.title ? alert.name : subjectOf(alert)].filter(Boolean).join(" · ")}
              </span>
            </Group>
          </li>
        ))}
      </ol>
      <h3 className={panel.section}>{t("notifications.more")}</h3>
      <Facts
        facts={[
          [t("notifications.column.receiver"), receiver || t("form.none")],
          [
            t("notifications.column.channel"),
            receipt.channel === "" ? (
              t("receipt.no_channel")
            ) : (
              <ChannelLink key="channel" name={receipt.channel} />
            ),
          ],
          [t("notifications.way"), receipt.type === "" ? t("form.none") : t(wayKey(receipt.type))],
          [t("notifications.to"), receipt.to || t("form.none")],
          ...personFacts(t, receipt),
          [t("notifications.what"), t(`receipt.about.${receipt.about}`)],
          [
            t("notifications.id"),
            <Group key="id" gap={4}>
              <code>{receipt.id}</code>
              <CopyButton value={receipt.id} />
            </Group>,
          ],
          ...(receipt.local ? [[t("notifications.how"), t("receipt.local")] as [string, string]] : []),
        ]}
      />
    </>
  );
}

function Attempt({ attempt }: { attempt: ReceiptAttempt }) {
  const { t } = useTranslation();
  return (
    <li>
      <Group justify="space-between" gap="xs">
        <span>
          {t("notifications.attempt", { number: attempt.n })} {t(`notifications.outcome.${attempt.outcome}`)}
        </span>
        <span className={style.quiet}>
          <Ago at={attempt.at} focusable /> {t("time.millis", { millis: attempt.took_ms })}
        </span>
      </Group>
      <ServiceResponse of={attempt} />
    </li>
  );
}

/** Receipts in a table, newest first. */

import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { useInstanceNames } from "../../api/instanceNames";
import type { Receipt } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { Chip } from "../../parts/Chip";
import { answerOf, answerWords, isWaiting, latencyOf } from "../../parts/receipt";
import { Table } from "../../parts/Table";
import cells from "../../parts/Table.module.css";
import { wayKey } from "../../parts/useReach";
import { useReceiverNames } from "../../parts/useReceiverNames";
import { useChannelTitle } from "../channels/ChannelLink";
import style from "./Notifications.module.css";
import { Waits } from "./Person";
import { looks } from "./state";

/** The number of alerts named per message. */
const NAMED = 2;

export function ReceiptTable({ receipts, busy }: { receipts: readonly Receipt[]; busy: boolean }) {
  const { t } = useTranslation();
  return (
    <Table
      label={t("notifications.title")}
      busy={busy}
      head={
        <tr>
          <th>{t("notifications.column.state")}</th>
          <th>{t("notifications.column.alerts")}</th>
          <th data-wide>{t("notifications.column.receiver")}</th>
          <th data-wide>{t("notifications.column.channel")}</th>
          <th data-wide>{t("notifications.column.at")}</th>
          <th data-number data-wide>
            {t("notifications.column.attempts")}
          </th>
          <th data-number data-wide>
            {t("notifications.column.took")}
          </th>
        </tr>
      }
    >
      {receipts.map((receipt) => (
        <Row key={receipt.id} receipt={receipt} />
      ))}
    </Table>
  );
}

function Row({ receipt }: { receipt: Receipt }) {
  const { t } = useTranslation();
  const [tone, icon] = looks[receipt.state];
  const latency = latencyOf(receipt);
  const channelType = receipt.type === "" ? "" : t(wayKey(receipt.type));
  const receiver = useReceiverNames()([receipt.receiver]) || t("form.none");
  const channel = useChannelTitle(receipt.channel);
  const names = useInstanceNames();
  const details = new Set(
    receipt.alerts.flatMap(({ title, name, labels }) => (title ? name : (labels.instance ?? []))),
  );
  const subjects = [...details].slice(0, NAMED).map((it) => names.get(it) ?? it);
  return (
    <tr>
      <td>
        <Chip tone={tone} icon={icon} text={t(`receipt.${receipt.state}`)} />
      </td>
      <td className={style.alerts}>
        <Link to="/notifications/$id" params={{ id: receipt.id }} search={true} className={cells.link}>
          <Alerts receipt={receipt} />
        </Link>
        <div className={style.quiet}>{[...subjects, ...(details.size > NAMED ? ["…"] : [])].join(", ")}</div>
        <div className={style.quiet} data-narrow>
          <div>{[receiver, channel].filter(Boolean).join(" · ")}</div>
          <Ago at={receipt.at} />
        </div>
        {receipt.state === "failed" ? (
          <div className={style.bad}>{answerWords(t, answerOf(receipt))}</div>
        ) : null}
        {isWaiting(receipt) ? <Waits receipt={receipt} /> : null}
      </td>
      <td data-wide>{receiver}</td>
      <td data-wide>
        {channel || t("receipt.no_channel")}
        <div className={style.quiet}>{[channelType, receipt.to].filter(Boolean).join(" · ")}</div>
      </td>
      <td data-quiet data-wide data-nowrap>
        <Ago at={receipt.at} />
      </td>
      <td data-number data-wide>
        {receipt.n_attempts}
      </td>
      <td data-number data-wide data-nowrap>
        {latency === undefined ? null : t("time.millis", { millis: latency })}
      </td>
    </tr>
  );
}

/** The alerts' names, and whether the message is a resolution, a repeat or a test. */
function Alerts({ receipt }: { receipt: Receipt }) {
  const { t } = useTranslation();
  if (receipt.test) return <>{t("notifications.test")}</>;
  const names = [...new Set(receipt.alerts.map(({ title, name }) => title ?? name))];
  const rest = receipt.alerts.length + receipt.more - Math.min(receipt.alerts.length, NAMED);
  const list = names.slice(0, NAMED).join(", ");
  return (
    <>
      {rest > 0 && names.length > NAMED ? t("notifications.and_more", { list, count: rest }) : list}
      {receipt.about === "firing" ? null : (
        <span className={style.quiet}> {t(`notifications.about.${receipt.about}`)}</span>
      )}
    </>
  );
}

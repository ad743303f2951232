/** An alert's timeline: what happened, who was notified and how it ended. */

import {
  IconAlertTriangle,
  IconBellOff,
  IconCircleCheck,
  IconClock,
  IconFlame,
  IconHourglass,
  IconInbox,
  IconMessage,
  IconSend,
  IconTag,
  IconUserCheck,
  IconUserMinus,
  IconUserOff,
  IconUserShare,
  type TablerIcon,
} from "@tabler/icons-react";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import type { Alert, TimelineEntry, TimelineEvent } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { otherEnd } from "../../parts/Chip";
import { humanNumber } from "../../parts/number";
import { answerWords } from "../../parts/receipt";
import { useReceiverNames } from "../../parts/useReceiverNames";
import style from "./Alerts.module.css";
import { NotNotified } from "./NotNotified";
import { withoutPassedSteps } from "./timeline";

const looks: Record<TimelineEvent, [TablerIcon, "ok" | "bad" | "wait" | undefined]> = {
  pending: [IconHourglass, "wait"],
  firing: [IconFlame, undefined],
  received: [IconInbox, undefined],
  queued: [IconClock, "wait"],
  sent: [IconSend, "wait"],
  delivered: [IconCircleCheck, "ok"],
  failed: [IconAlertTriangle, "bad"],
  silenced: [IconBellOff, undefined],
  resolved: [IconCircleCheck, "ok"],
  inactive: [IconCircleCheck, undefined],
  acknowledged: [IconUserCheck, "ok"],
  assigned: [IconUserShare, "ok"],
  commented: [IconMessage, undefined],
  released: [IconUserMinus, "wait"],
};
const ofDelivery: readonly TimelineEvent[] = ["queued", "sent", "delivered", "failed"];

export function Receipts({ alert }: { alert: Alert }) {
  const { t } = useTranslation();
  const entries = withoutPassedSteps(alert.timeline ?? []);
  const sent = entries.filter(({ what }) => ofDelivery.includes(what));
  const hasDelivery = sent.some(({ receiver }) => !receiver?.startsWith("subscriber/"));
  return (
    <ol className={style.steps}>
      {entries.length === 0 ? <Step icon={IconFlame} head={t("receipt.fired")} at={alert.starts_at} /> : null}
      {entries.map((entry, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: what happened stays in its order
        <One key={at} entry={entry} />
      ))}
      {hasDelivery || alert.state === "pending" ? null : (
        <Step
          icon={IconUserOff}
          head={t(sent.length ? "notifications.why.only_subscribers" : "receipt.none")}
        >
          <NotNotified key={alert.fingerprint} alert={alert} />
        </Step>
      )}
    </ol>
  );
}

function One({ entry }: { entry: TimelineEntry }) {
  const { t } = useTranslation();
  const namesOf = useReceiverNames();
  const end = otherEnd(entry.end);
  if (end) return <Step icon={IconTag} head={t(`alerts.end.${end}`)} at={entry.at} />;
  const [icon, tone] = looks[entry.what] ?? [IconClock, undefined];
  const replyText = answerWords(t, { ...entry, answer: entry.text });
  return (
    <Step
      icon={icon}
      tone={tone}
      head={t(`timeline.${entry.what}`, {
        receiver: namesOf([entry.receiver ?? ""]) || t("timeline.nobody"),
        by: entry.by ?? "",
        to: entry.to ?? "",
      })}
      at={entry.at}
    >
      {entry.channel ? (
        <div>
          {entry.to
            ? t("timeline.channel_to", { channel: entry.channel, to: entry.to })
            : t("timeline.channel", { channel: entry.channel })}
        </div>
      ) : null}
      {entry.attempt == null ? null : (
        <div>
          {t(entry.text === "" ? "timeline.attempt_open" : "timeline.attempt", {
            n: entry.attempt,
            answer: replyText,
          })}
        </div>
      )}
      {entry.end && entry.what === "delivered" ? (
        <div>{t(`timeline.end.${entry.end}`, { defaultValue: entry.end })}</div>
      ) : null}
      {entry.text === "" || entry.attempt != null ? null : (
        <div className={entry.what === "failed" ? style.reason : undefined}>
          {entry.what === "pending" || entry.what === "firing"
            ? t("timeline.value", {
                value: Number.isFinite(Number(entry.text)) ? humanNumber(Number(entry.text)) : entry.text,
              })
            : replyText}
        </div>
      )}
    </Step>
  );
}

interface StepProps {
  icon: TablerIcon;
  tone?: string | undefined;
  head: string;
  at?: string;
  children?: ReactNode;
}

function Step({ icon: Icon, tone, head, at, children }: StepProps) {
  return (
    <li className={style.step} data-tone={tone}>
      <Icon size={20} aria-hidden />
      <div className={style.head}>
        {head}
        {at ? (
          <span className={style.when}>
            <Ago at={at} focusable />
          </span>
        ) : null}
      </div>
      {children ? <div className={style.detail}>{children}</div> : null}
    </li>
  );
}

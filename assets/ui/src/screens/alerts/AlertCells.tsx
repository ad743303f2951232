/** The cells of one alert, the same in a grouped and in an endless list. */

import {
  IconAlertTriangle,
  IconCheck,
  IconClock,
  IconDots,
  IconExternalLink,
  IconUserCheck,
  IconUserOff,
  type TablerIcon,
} from "@tabler/icons-react";
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import type { Alert, Receipts } from "../../api/types";
import { Ago } from "../../parts/Ago";
import { alertSince, alertText } from "../../parts/alertText";
import { AlertStateChip, SeverityChip } from "../../parts/Chip";
import { handlerWords } from "../../parts/handlerWords";
import type { Column } from "../../parts/LongTable";
import { ProjectTitle } from "../../parts/ProjectTitle";
import { severityOf } from "../../parts/severity";
import { subjectOf } from "../../parts/subjectOf";
import cells from "../../parts/Table.module.css";
import { useReceiverNames } from "../../parts/useReceiverNames";
import style from "./Alerts.module.css";
import { type Notified, notifiedOf } from "./notified";
import { QuickActions } from "./QuickActions";

export interface Selection {
  has: (fingerprint: string) => boolean;
  toggle: (alert: Alert) => void;
}

/** The height of an alert with its summary, in pixels. */
export const ROW_HEIGHT = 52;

/** In the order of the cells below. */
export function useColumns(): Column[] {
  const { t } = useTranslation();
  return [
    { key: "select", head: <span className={cells.unseen}>{t("alerts.key_select")}</span>, width: "42px" },
    { key: "severity", head: t("alerts.column.severity"), width: "124px", wide: true },
    { key: "state", head: t("alerts.column.state"), width: "142px", wide: true },
    { key: "alert", head: t("alerts.column.alert"), width: "auto" },
    { key: "where", head: t("alerts.column.where"), width: "190px", wide: true },
    { key: "since", head: t("alerts.column.since"), width: "108px", wide: true },
    { key: "told", head: t("alerts.column.told"), width: "158px", wide: true },
  ];
}

interface AlertCellsProps {
  alert: Alert;
  /** Those that distinguish it from similar alerts. */
  labels?: string | undefined;
  selection: Selection;
  /** The newest receipts, to show who was notified; `undefined` while loading. */
  receipts: Receipts | undefined;
  /** The wide columns are left out. */
  narrow: boolean;
}

export function AlertCells({ alert, labels, selection, receipts, narrow }: AlertCellsProps) {
  const { t } = useTranslation();
  const subject = subjectOf(alert) ?? "";
  const { title, detail: summary } = alertText(alert);
  const { region } = alert;
  const origin = region && `region=${region.name}`;
  const detail = [origin && !labels?.split(" ").includes(origin) && origin, labels, summary]
    .filter(Boolean)
    .join(" · ");
  const quiet = alert.state !== "firing";
  const link = {
    className: narrow ? cells.link : `${cells.link} ${style.title}`,
    "data-quiet": quiet || undefined,
    "data-row": alert.fingerprint,
  };
  return (
    <>
      <td>
        {region ? null : (
          <input
            type="checkbox"
            className={cells.check}
            aria-label={t("alerts.select", { name: title })}
            checked={selection.has(alert.fingerprint)}
            onChange={() => selection.toggle(alert)}
          />
        )}
      </td>
      {narrow ? null : (
        <>
          <td data-wide>
            <SeverityChip severity={alert.severity} />
          </td>
          <td data-wide>
            <AlertStateChip alert={alert} />
            <Holder alert={alert} />
          </td>
        </>
      )}
      <td>
        {region ? (
          <a href={region.url} target="_blank" rel="noreferrer" {...link}>
            {title} <IconExternalLink size={13} aria-hidden />
          </a>
        ) : (
          <Link to="/alerts/$fingerprint" params={{ fingerprint: alert.fingerprint }} search={true} {...link}>
            {title}
          </Link>
        )}
        {detail ? (
          <span className={cells.sub} data-wrap={narrow || undefined}>
            {detail}
          </span>
        ) : null}
        {narrow ? (
          <span className={`${cells.sub} ${style.facts}`} data-wrap>
            <SeverityChip severity={alert.severity} />{" "}
            {alert.state === "firing" && !alert.no_data && !alert.ending ? null : (
              <AlertStateChip alert={alert} />
            )}{" "}
            {`${title} ${detail}`.includes(subject) ? null : `${subject} · `}
            <Ago at={alertSince(alert)} />
            <Holder alert={alert} />
          </span>
        ) : null}
        {narrow && !region && !quiet && severityOf(alert.severity) !== "info" ? (
          <div className={style.actions}>
            <QuickActions alert={alert} />
          </div>
        ) : null}
      </td>
      {narrow ? null : (
        <>
          <td data-wide className={style.where}>
            {subject}
            <span>
              <ProjectTitle name={alert.project} />
            </span>
          </td>
          <td data-wide data-quiet data-nowrap>
            <Ago at={alertSince(alert)} />
          </td>
          <td data-wide className={style.toldCell}>
            {alert.state === "pending" || region ? null : <ToldMark alert={alert} receipts={receipts} />}
          </td>
        </>
      )}
    </>
  );
}

/** Who acknowledged the alert, if anybody. */
function Holder({ alert }: { alert: Alert }) {
  const { t } = useTranslation();
  if (alert.acknowledged == null) return null;
  const { name } = alert.acknowledged;
  return (
    <span className={style.who} title={handlerWords(t, alert.acknowledged)}>
      <IconUserCheck size={14} className={style.mark} aria-hidden />
      <span className={cells.unseen}>{t("alerts.care.has")}</span>
      {name}
    </span>
  );
}

const marks: Record<Notified, TablerIcon> = {
  delivered: IconCheck,
  failed: IconAlertTriangle,
  waiting: IconClock,
  nobody: IconUserOff,
  unread: IconDots,
};

function ToldMark({ alert, receipts }: Pick<AlertCellsProps, "alert" | "receipts">) {
  const { t } = useTranslation();
  const { told, receivers } = notifiedOf(alert, receipts);
  const namesOf = useReceiverNames();
  const Icon = marks[told];
  return (
    <span className={style.told} data-told={told}>
      <Icon size={16} aria-hidden />
      {t(`alerts.told.${told}`, { receivers: namesOf(receivers) })}
    </span>
  );
}

/** The rows of the lists on the overview and on a wall. */
import { Link, type LinkProps } from "@tanstack/react-router";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import type { Alert } from "../../api/types";
import { SeverityChip } from "../../parts/Chip";
import { subjectOf, withSubject } from "../../parts/subjectOf";
import { handlerText, sinceText } from "../projects/words";
import style from "./Home.module.css";

interface RowProps extends Pick<LinkProps, "to" | "params" | "search"> {
  chip: ReactNode;
  what: string;
  note: ReactNode;
  why: ReactNode;
}

export function Row({ chip, what, note, why, ...link }: RowProps) {
  return (
    <li>
      <Link {...link} className={style.row}>
        {chip}
        <span className={style.what}>{what}</span>
        <span className={style.when}>{note}</span>
        <span className={style.why}>{why}</span>
      </Link>
    </li>
  );
}

export function AlertRow({ alert, project }: { alert: Alert; project: ReactNode }) {
  const { t, i18n } = useTranslation();
  const what = alert.title ?? withSubject(alert.annotations.summary || alert.name, alert);
  const subject = subjectOf(alert) ?? "";
  const details = [
    what.includes(subject) ? "" : subject,
    sinceText(t, i18n.language, alert.failing_since ?? alert.starts_at),
    handlerText(t, alert.acknowledged),
  ];
  return (
    <Row
      to="/alerts/$fingerprint"
      params={{ fingerprint: alert.fingerprint }}
      chip={<SeverityChip severity={alert.severity} />}
      what={what}
      note={project}
      why={details.filter(Boolean).join(" · ")}
    />
  );
}

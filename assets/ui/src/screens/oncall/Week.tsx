/** A rotation's week: who is on call on each day and until when, with buttons to swap. */
import { Alert, Text } from "@mantine/core";
import { IconBellOff } from "@tabler/icons-react";
import { Link } from "@tanstack/react-router";
import { type ReactNode, useState } from "react";
import { useTranslation } from "react-i18next";
import type { OnCallDay, OnCallRotation, RotationResource } from "../../api/onCall";
import { useMayChangeThis } from "../../app/session";
import { Card } from "../../parts/Card";
import { midnight, shiftsOf } from "../../parts/days";
import { ProblemBox } from "../../parts/Problem";
import { useNow } from "../../parts/time";
import { Unused } from "../recipients/Unused";
import style from "./OnCall.module.css";
import { Swap } from "./Swap";

export const DAYS = 7;

const clock = (time: string, language: string) =>
  new Date(time).toLocaleTimeString(language, { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });

interface WeekProps {
  /** Includes one extra day, which shows whether the last one ends a turn. */
  rotation: OnCallRotation;
  /** The declared object; `undefined` while loading. */
  object: RotationResource | undefined;
}

export function Week({ rotation, object }: WeekProps) {
  const { t, i18n } = useTranslation();
  const [error, setError] = useState<unknown>(null);
  const { name, title, now, next, days, gaps, unreachable } = rotation;
  const hour = new Intl.DateTimeFormat(i18n.language, {
    weekday: "short",
    hour: "2-digit",
    minute: "2-digit",
    hour12: false,
  });
  const when = (time: string) => hour.format(Date.parse(time));
  const may = useMayChangeThis("rotation", object?.spec);
  const [gap] = gaps;
  const handover = days[0] && clock(days[0].from, i18n.language);
  const dated = (time: string) =>
    new Date(time).toLocaleString(i18n.language, { dateStyle: "medium", timeStyle: "short", hour12: false });
  return (
    <Card
      title={title}
      action={
        <Link to="/on-call/$name" params={{ name }} search={true}>
          {t(may ? "action.edit" : "oncall.open")}
        </Link>
      }
    >
      <p className={style.now}>
        <b>{now.contact ? t("oncall.now", { name: now.title }) : t("oncall.now_nobody")}</b>{" "}
        {now.until
          ? t(next?.contact ? "oncall.then" : "oncall.then_nobody", {
              until: when(now.until),
              name: next?.title ?? "",
            })
          : null}
      </p>
      <Unused kind="rotation" name={name} />
      {unreachable ? (
        <Alert color="yellow" variant="outline" icon={<IconBellOff aria-hidden />} my="sm" py="xs">
          {t("oncall.unreachable", { name: now.title })}{" "}
          <Link to="/people/$kind/$name" params={{ kind: "contact", name: now.contact }}>
            {t("oncall.contact")}
          </Link>
        </Alert>
      ) : null}
      {gap ? (
        <Alert color="yellow" variant="outline" icon={<IconBellOff aria-hidden />} my="sm" py="xs">
          {t("oncall.gap", { from: dated(gap.from), until: dated(gap.until) })}{" "}
          {gaps.length > 1 ? t("oncall.more_gaps", { count: gaps.length - 1 }) : null}
        </Alert>
      ) : null}
      {error ? <ProblemBox error={error} title={t("oncall.failed")} /> : null}
      <ol className={style.week} aria-label={t("oncall.week_of", { title })}>
        {days.slice(0, DAYS).map((day, at) => (
          <Day
            key={day.date}
            day={day}
            until={days[at + 1]?.contact === day.shifts.at(-1)?.contact ? undefined : when(day.until)}
          >
            <Swap object={object} day={day} failed={setError} />
          </Day>
        ))}
      </ol>
      <Text size="xs" c="dimmed" mt="xs">
        {t("oncall.handover_note", { time: handover })}
      </Text>
    </Card>
  );
}

interface DayProps {
  day: OnCallDay;
  /** The handover time, if somebody else has the next day. */
  until: string | undefined;
  children: ReactNode;
}

function Day({ day, until, children }: DayProps) {
  const { t, i18n } = useTranslation();
  const now = useNow();
  const isNow = Date.parse(day.from) <= now && now < Date.parse(day.until);
  const date = new Intl.DateTimeFormat(i18n.language, {
    weekday: "short",
    day: "numeric",
    month: "short",
    timeZone: "UTC",
  });
  return (
    <li className={style.day} aria-current={isNow ? "date" : undefined}>
      <span className={style.date}>{date.format(midnight(day.date))}</span>
      <span className={style.who}>
        {day.title || t("oncall.nobody")}
        {day.instead_of ? (
          <span className={style.quiet}>{t("oncall.instead_of", { name: day.instead_of })}</span>
        ) : null}
        {shiftsOf(day)
          .slice(1)
          .map(({ title, from }) => (
            <span key={from} className={style.quiet}>
              {t("oncall.shift_from", {
                name: title || t("oncall.nobody"),
                from: clock(from, i18n.language),
              })}
            </span>
          ))}
        {until ? <span className={style.quiet}>{t("oncall.until", { until })}</span> : null}
      </span>
      {Date.parse(day.until) > now ? children : null}
    </li>
  );
}

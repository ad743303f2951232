/** Who is notified before and after a change, in words: `Critical (shop): On call → Team Retail`. */
import i18next, { type TFunction } from "i18next";
import type { NotifiedLine, NotifiedReceiver } from "../api/types";
import { severityOf } from "./severity";

export interface NotifiedWords {
  /** The affected alerts. */
  which: string;
  before: string;
  after: string;
  /** Somebody was notified, and nobody will be. */
  lost: boolean;
}

/** The number of projects named; the rest are counted. */
const NAMED = 5;
const all = ["critical", "warning", "info"];

export function notifiedWords(t: TFunction, language: string, line: NotifiedLine): NotifiedWords {
  const join = (items: string[]) =>
    new Intl.ListFormat(language, { style: "narrow", type: "conjunction" }).format(items);
  const severities = all.every((severity) => line.severities.includes(severity))
    ? t("plan.notified.all")
    : join(line.severities.map((severity) => severityWord(t, severity)));
  const projects = line.projects.map((name) => name || t("plan.notified.no_project"));
  const rest = projects.length - NAMED;
  const named = rest > 1 ? [...projects.slice(0, NAMED), t("review.more", { count: rest })] : projects;
  // Where the same receivers are notified, their channels may differ.
  const titles = (side: NotifiedReceiver[]) => side.map(({ title }) => title).join("\n");
  const members = (side: NotifiedReceiver[]) => side.flatMap((it) => it.channels).join("\n");
  const channels = titles(line.before) === titles(line.after) && members(line.before) !== members(line.after);
  const side = (receivers: NotifiedReceiver[]) =>
    receivers.length === 0
      ? t("plan.notified.nobody")
      : join(receivers.map((receiver) => receiverWords(t, join, receiver, channels)));
  return {
    which: t("plan.notified.which", { severities, of: join([...named, ...line.matchers]) }),
    before: side(line.before),
    after: side(line.after),
    lost: line.after.length === 0,
  };
}

export function severityWord(t: TFunction, severity: string): string {
  const known = severityOf(severity);
  return known === severity ? t(`severity.${known}`) : severity;
}

function receiverWords(
  t: TFunction,
  join: (items: string[]) => string,
  { title, channels, steps, within, except }: NotifiedReceiver,
  withChannels: boolean,
): string {
  const more = [
    ...(withChannels && channels.some((it) => it !== title) ? [join(channels)] : []),
    ...steps.map((step) => t("plan.notified.step", { after: delayWords(step.after), title: step.title })),
    ...(within.length > 0 ? [t("plan.notified.within", { times: join(within) })] : []),
    ...(except.length > 0 ? [t("plan.notified.except", { times: join(except) })] : []),
  ];
  return more.length === 0 ? title : t("plan.notified.receiver", { title, more: more.join("; ") });
}

/** `10m` as "10 minutes". A delay of several units stays as it is. */
export function delayWords(delay: string): string {
  const [, count, letter] = /^(\d+)([smhd])$/.exec(delay) ?? [];
  const unit = ["second", "minute", "hour", "day"].find((it) => it[0] === letter);
  if (unit === undefined) return delay;
  return Number(count).toLocaleString(i18next.language, { style: "unit", unit, unitDisplay: "long" });
}

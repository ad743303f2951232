/** The state of a project in words. */
import type { TFunction } from "i18next";
import type { Outage } from "../../api/overview";
import type { ProjectHealth } from "../../api/types";

type HealthSummary = Pick<ProjectHealth, "why" | "targets" | "alerts" | "critical_since">;

export const monitorCount = ({ up, down, unknown, maintenance = 0 }: HealthSummary["targets"]) =>
  up + down + unknown + maintenance;

/** One phrase per reason for the state, worst first; empty when healthy. */
function reasons(t: TFunction, language: string, project: HealthSummary): string[] {
  const total = monitorCount(project.targets);
  return project.why.map(({ what, count }) => {
    if (what === "critical_firing" && project.critical_since) {
      const since = clock(project.critical_since, language);
      return t("projects.critical_since", { count, since });
    }
    return t(`projects.why.${what}`, { count, total });
  });
}

/** `2 of 14 monitors are down, 1 critical alert since 14:02.` */
export function sentence(t: TFunction, language: string, project: HealthSummary): string {
  const all = reasons(t, language, project);
  if (all.length === 0) return wellWords(t, project);
  const list = all.join(language === "zh" ? "；" : ", ");
  const begun = list.charAt(0).toLocaleUpperCase(language) + list.slice(1);
  return t("projects.sentence", { list: begun });
}

/** The text for a healthy project; informational alerts are still mentioned. */
function wellWords(t: TFunction, { targets, alerts }: Pick<HealthSummary, "targets" | "alerts">): string {
  const { up, maintenance = 0 } = targets;
  const parts = [
    up > 0 ? t("projects.well", { count: up }) : maintenance > 0 ? "" : t("projects.well_rules"),
    maintenance > 0 ? t("projects.in_maintenance", { count: maintenance }) : "",
    alerts.info > 0 ? t("projects.informed", { count: alerts.info }) : "",
  ];
  return parts.filter(Boolean).join(" ");
}

export const sinceText = (t: TFunction, language: string, at: string) =>
  t("projects.since", { time: clock(at, language) });

/** A link in a channel's message does not tell who pressed it, only the channel. */
export function handlerText(t: TFunction, handler: Outage["acknowledged"]): string {
  if (!handler) return t("projects.handler.nobody");
  return t(`projects.handler.${handler.by.startsWith("channel/") ? "channel" : "person"}`, {
    name: handler.name,
  });
}

/** `HTTP 500 · since 14:02 · Ann is handling it` */
export function outageText(t: TFunction, language: string, outage: Outage): string {
  const { reason, since, acknowledged, behind, n_behind } = outage;
  const parts = [
    reason,
    since ? sinceText(t, language, since) : "",
    behind && !acknowledged ? t("projects.behind", { parent: behind }) : handlerText(t, acknowledged),
    n_behind > 0 ? t("monitor.n_behind", { count: n_behind }) : "",
  ];
  return parts.filter(Boolean).join(" · ");
}

/** The time of day, with the date unless it is today. */
export function clock(at: string, language: string): string {
  const instant = new Date(at);
  const time: Intl.DateTimeFormatOptions = { hour: "2-digit", minute: "2-digit", hourCycle: "h23" };
  const isToday = instant.toDateString() === new Date().toDateString();
  const format: Intl.DateTimeFormatOptions = isToday ? time : { ...time, day: "numeric", month: "short" };
  return new Intl.DateTimeFormat(language, format).format(instant);
}

/** Formats a share; shows `100 %` only if it is exactly all. */
export function percent(share: number, language: string): string {
  const digits = share >= 0.99 ? 2 : share >= 0.9 ? 1 : 0;
  const scale = 10 ** (digits + 2);
  const format = new Intl.NumberFormat(language, { style: "percent", maximumFractionDigits: digits });
  return format.format(Math.floor(share * scale + 1e-6) / scale);
}

/** Title or name of a department, a contact, a team. */
export function nameOf(named: { name: string; title: string } | null | undefined): string {
  return named ? named.title || named.name : "";
}

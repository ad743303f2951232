/** The state of a project in words. */
import type { TFunction } from "i18next";
import type { ProjectHealth } from "../../api/types";

type HealthSummary = Pick<ProjectHealth, "why" | "targets" | "alerts" | "critical_since">;

export const monitorCount = ({ up, down, unknown, maintenance = 0 }: HealthSummary["targets"]) =>
  up + down + unknown + maintenance;

/** As in the list of monitors: the API counts the degraded ones among those that are up. */
export const upCount = ({ up, degraded = 0 }: HealthSummary["targets"]) => up - degraded;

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
  const [up, maintenance] = [upCount(targets), targets.maintenance ?? 0];
  const parts = [
    up > 0 ? t("projects.well", { count: up }) : maintenance > 0 ? "" : t("projects.well_rules"),
    maintenance > 0 ? t("projects.in_maintenance", { count: maintenance }) : "",
    alerts.info > 0 ? t("projects.informed", { count: alerts.info }) : "",
  ];
  return parts.filter(Boolean).join(" ");
}

const DAY_MS = 86_400_000;

/** The time of day, with the date unless it is in the last day or the next twelve hours. */
export function clock(at: string, language: string): string {
  const instant = Date.parse(at);
  const time: Intl.DateTimeFormatOptions = { hour: "2-digit", minute: "2-digit", hour12: false };
  const far = Date.now() - instant > DAY_MS || instant - Date.now() > DAY_MS / 2;
  const format: Intl.DateTimeFormatOptions = far ? { ...time, day: "numeric", month: "short" } : time;
  return new Intl.DateTimeFormat(language, format).format(instant);
}

/** The share of finished notifications that were delivered; `undefined` if none finished. */
export function deliveredShare({
  delivered,
  failed,
}: {
  delivered: number;
  failed: number;
}): number | undefined {
  return delivered + failed === 0 ? undefined : delivered / (delivered + failed);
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

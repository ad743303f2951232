/** Who is notified of a rule's alerts, in words. */
import type { TFunction } from "i18next";
import type { RuleAudience } from "../../api/types";

/** The names of its projects; empty if the rule has no series. */
export function projectNames(t: TFunction, language: string, audience: RuleAudience): string {
  const names = audience.projects.map((name) => name || t("rules.who.no_project"));
  const listed = new Intl.ListFormat(language, { style: "narrow" }).format(names);
  const more = audience.n_projects - names.length;
  return more > 0 ? t("rules.who.more_projects", { projects: listed, more }) : listed;
}

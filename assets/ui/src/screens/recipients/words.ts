/** Routes in words: "Critical: Ann (as the project)". */
import type { TFunction } from "i18next";
import type { RecipientRoute } from "../../api/recipients";
import { delayWords, severityWord } from "../../parts/notifiedWords";

const isConditional = (route: RecipientRoute) => route.partial || route.severities.length > 0;

export function routeWords(t: TFunction, routes: RecipientRoute[]): string[] {
  const lines = routes.map((route, at) => {
    let who = route.title || t("recipients.nobody");
    for (const step of route.steps) {
      who = t("recipients.step", { who, after: delayWords(step.after), next: step.title });
    }
    if (route.timed) who = t("recipients.timed", { who });
    if (route.origin !== "own") {
      const origin = route.origin === "policy" && route.origin_title ? "named" : route.origin;
      who = t(`recipients.origin.${origin}`, { who, title: route.origin_title });
    }
    const severities = route.severities.map((it) => severityWord(t, it)).join(", ");
    const isRest = routes.slice(0, at).some((it) => isConditional(it) && !it.continues);
    const which = route.partial ? t("recipients.some") : severities || (isRest ? t("recipients.rest") : "");
    return which ? t("recipients.line", { which, who }) : who;
  });
  return [...new Set(lines)];
}

/** How a choice relates to the routes that its subject has without one. */
export function effectOf(inherited: RecipientRoute[]) {
  const earlier = inherited.filter((it) => it.earlier);
  const taking = earlier.filter((it) => !it.continues);
  const isOverridden = taking.some((it) => !isConditional(it));
  return {
    overridden: isOverridden ? taking : [],
    except: isOverridden ? [] : taking,
    also: earlier.filter((it) => it.continues),
    replaced: inherited.filter((it) => !it.earlier && it.title !== ""),
  };
}

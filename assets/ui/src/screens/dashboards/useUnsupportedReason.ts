/** Why a panel is not drawn, as one sentence. */
import { useTranslation } from "react-i18next";
import type { Hindrance } from "../../parts/dashboard/source";

export function useUnsupportedReason(): (hindrance: Hindrance) => string {
  const { t } = useTranslation();
  return (hindrance) =>
    "name" in hindrance
      ? t(`dashboards.hindrance.${hindrance.why}`, { name: hindrance.name || "–" })
      : t(`dashboards.hindrance.${hindrance.why}`);
}

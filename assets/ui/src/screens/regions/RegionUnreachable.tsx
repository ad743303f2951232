/** Since when a region has been unreachable, and why. */
import { useTranslation } from "react-i18next";
import type { ObservedRegion } from "../../api/types";
import { Ago } from "../../parts/Ago";

export function RegionUnreachable({ region }: { region: ObservedRegion }) {
  const { t } = useTranslation();
  if (!region.lost) return null;
  return (
    <>
      {t(`regions.meaning.${region.lost.meaning}`)}{" "}
      <Ago at={region.lost.since} phrase={(time) => t("regions.since", { time })} />
    </>
  );
}

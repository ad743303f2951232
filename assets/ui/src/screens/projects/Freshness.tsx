/** The number of projects and the data's age, so that stale data does not look current. */
import { useTranslation } from "react-i18next";
import type { Overview } from "../../api/types";
import { Ago } from "../../parts/Ago";

export function Freshness({ data }: { data: Overview | undefined }) {
  const { t } = useTranslation();
  if (data === undefined) return t("projects.lead");
  if (!data.as_of) return t("projects.no_prometheus");
  return (
    <>
      {data.alertmanager ? null : `${t("projects.no_alertmanager")} `}
      <Ago at={data.as_of} focusable phrase={(time) => t("projects.as_of", { count: data.total, time })} />
    </>
  );
}

/** Leads to the log of a program, for those who may read it. */
import { useTranslation } from "react-i18next";
import { useMayEverywhere } from "../../app/session";
import { TextLink } from "../../parts/links";

export function LogLink({
  node,
  nodeName,
  component,
}: {
  node: string;
  nodeName: string;
  component: string;
}) {
  const { t } = useTranslation();
  if (!useMayEverywhere("operator")) return <span title={t("problem.ask_everywhere")}>{"–"}</span>;
  return (
    <TextLink
      to="/system/cluster/$node/$component"
      params={{ node, component }}
      search={true}
      size="sm"
      aria-label={t("cluster.log_of", { component, node: nodeName })}
    >
      {t("cluster.log")}
    </TextLink>
  );
}

/** The receivers of a rule's alerts, and the projects in which there is none. */
import { useTranslation } from "react-i18next";
import type { ObservedRule } from "../../api/types";
import cells from "../../parts/Table.module.css";
import { projectNames } from "./audiences";
import style from "./Rules.module.css";

export function NotifiedCell({ rule }: { rule: Pick<ObservedRule, "audiences" | "receivers_words"> }) {
  const { t, i18n } = useTranslation();
  const words = rule.receivers_words ?? "";
  const unrouted = rule.audiences.find(({ receivers }) => receivers.length === 0);
  if (unrouted === undefined) return <span title={words}>{words}</span>;
  if (words === "") return <span className={style.bad}>{t("rules.nobody")}</span>;
  const gap = t("rules.who.nobody_for", { projects: projectNames(t, i18n.language, unrouted) });
  return (
    <>
      <span title={words}>{words}</span>
      <span className={cells.sub} title={gap}>
        <span className={style.bad}>{gap}</span>
      </span>
    </>
  );
}

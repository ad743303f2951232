/** A receiver with whom it reaches: "On call: Mail to Li, Anna". */
import { Link } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import style from "./ReachLine.module.css";
import { useReach, wayKey } from "./useReach";

export function ReachLine({ receiver }: { receiver: string }) {
  const { t, i18n } = useTranslation();
  const reach = useReach()(receiver);
  const list = (items: string[]) => new Intl.ListFormat(i18n.language, { style: "narrow" }).format(items);
  const ways = reach.channels.map(({ title, type, to }) => {
    const channelType = type === "" ? title : t(wayKey(type));
    return to.length === 0 ? channelType : t("reach.to", { way: channelType, to: list(to) });
  });
  if (reach.people.length > 0) ways.unshift(list(reach.people));
  if (reach.rotation) ways.push(t("nav.on_call"));
  if (!reach.known) return reach.title;
  return (
    <span className={style.line}>
      <Link to="/routes/$kind/$name" params={{ kind: "receiver", name: receiver }} className={style.link}>
        {reach.title}
      </Link>
      {ways.length > 0 ? <span className={style.ways}>{ways.join(" · ")}</span> : null}
    </span>
  );
}

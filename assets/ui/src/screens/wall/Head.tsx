/** The wall's header: the page, the screen, and a clock that shows it is not frozen. */
import { useEffect } from "react";
import { useTranslation } from "react-i18next";
import { useNow } from "../../parts/time";
import { clock } from "../projects/words";
import style from "./Wall.module.css";

export function Head({ title, screen }: { title: string; screen: string }) {
  const { i18n } = useTranslation();
  const now = new Date(useNow()).toISOString();
  useEffect(() => {
    document.title = title;
  }, [title]);
  return (
    <header className={style.head}>
      <h1 className={style.title}>{title}</h1>
      <span className={style.where}>{screen}</span>
      <time className={style.clock} dateTime={now}>
        {clock(now, i18n.language)}
      </time>
    </header>
  );
}

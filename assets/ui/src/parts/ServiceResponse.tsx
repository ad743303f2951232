/** What a service answered: what that comes down to, then its own words as they came. */
import { useTranslation } from "react-i18next";
import { type Answered, meaningOf } from "./receipt";
import style from "./ServiceResponse.module.css";

export function ServiceResponse({ of }: { of: Answered }) {
  const { t } = useTranslation();
  const meaning = meaningOf(t, of);
  const said = meaning === "" ? of.answer : (of.said ?? "");
  return (
    <>
      {meaning === "" ? null : <div className={style.words}>{meaning}</div>}
      {said === "" ? null : <pre className={style.said}>{said}</pre>}
    </>
  );
}

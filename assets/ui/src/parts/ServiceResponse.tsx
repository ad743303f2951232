/** A service's response: our explanation, then its own message verbatim. */
import { useTranslation } from "react-i18next";
import { type Answered, meaningOf } from "./receipt";
import style from "./ServiceResponse.module.css";

export function ServiceResponse({ of }: { of: Answered }) {
  const { t } = useTranslation();
  const meaning = meaningOf(t, of);
  const replyText = meaning === "" ? of.answer : (of.said ?? "");
  return (
    <>
      {meaning === "" ? null : <div className={style.words}>{meaning}</div>}
      {replyText === "" ? null : <pre className={style.said}>{replyText}</pre>}
    </>
  );
}

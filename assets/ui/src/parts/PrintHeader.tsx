/** Only on paper: of which site it is, what else is to be known, and when it was printed. */
import { useTranslation } from "react-i18next";
import { boot } from "../app/boot";
import style from "./PrintHeader.module.css";
import { absolute, useNow } from "./time";

export function PrintHeader({ lines = [] }: { lines?: readonly string[] }) {
  const { t, i18n } = useTranslation();
  const printed = t("paper.printed", { time: absolute(useNow(), i18n.language) });
  return (
    <div className={style.paper}>
      {[[boot.site || t("product"), printed].join(" · "), ...lines].map((line) => (
        <div key={line}>{line}</div>
      ))}
    </div>
  );
}

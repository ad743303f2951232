/** How a storage does, as a sentence: "3m behind, nothing lost …". */
import { useTranslation } from "react-i18next";
import type { ObservedStorage } from "../../api/remoteStorages";
import { duration } from "../../parts/number";
import { sentenceOf } from "./draft";

export function Sentence({ of }: { of: ObservedStorage }) {
  const { t, i18n } = useTranslation();
  const sentence = sentenceOf(of);
  switch (sentence.key) {
    case "behind":
    case "too_late":
      return (
        <span>{t(`remote.says.${sentence.key}`, { time: duration(sentence.seconds, i18n.language) })}</span>
      );
    case "lost":
      return <span>{t("remote.says.lost", { count: sentence.count })}</span>;
    default:
      return <span>{t(`remote.says.${sentence.key}`)}</span>;
  }
}

/** The server's words on a fault or a field, behind what its code means in the reader's language. */
import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { codeTitles } from "../api/codes";

export function Coded({ said: { code, message } }: { said: { code: string; message: string } }) {
  const { t, i18n } = useTranslation();
  const title = useQuery(codeTitles(i18n.language)).data?.[code];
  return title === undefined ? message : t("problem.said", { title, message });
}

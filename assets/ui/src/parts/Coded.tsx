/** The server's words on a fault or a field, behind what its code means in the reader's language. */

import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { codeTitles } from "../api/codes";
import { WithCode } from "./WithCode";

export function Coded({ said: { code, message } }: { said: { code: string; message: string } }) {
  const { t, i18n } = useTranslation();
  const title = useQuery(codeTitles(i18n.language)).data?.[code];
  const own = `problem.code.${code}`;
  if (i18n.language !== "en" && i18n.exists(own)) return i18n.t(own as never) as string;
  return <WithCode text={title === undefined ? message : t("problem.said", { title, message })} />;
}

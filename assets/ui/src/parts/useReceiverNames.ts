import { useQuery } from "@tanstack/react-query";
import { useTranslation } from "react-i18next";
import { objects, titleOf } from "../api/objects";
import { receiverWords } from "./receipt";

/** Lists receivers as people call them, where the API gives their ids. */
export function useReceiverNames(): (ids: readonly string[]) => string {
  const { t } = useTranslation();
  const all = useQuery(objects("receiver")).data?.items ?? [];
  const contacts = useQuery(objects("contact")).data?.items ?? [];
  const nameOf = (id: string) => {
    const person = /^(?:subscriber|contact)\/(.+)/.exec(id)?.[1];
    const receiver = person ? contacts.find((it) => it.name === person) : all.find((it) => it.name === id);
    return receiver ? titleOf(receiver) : receiverWords(t, id);
  };
  return (ids) => ids.map(nameOf).join(", ");
}

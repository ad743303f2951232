/** The recipients of a dialog that begins with the person who is signed in. */
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { ownContact, setOwnContact } from "../../api/people";
import { recipientOptions } from "../../api/recipients";
import { isMail } from "../../parts/form/rules";

/** Stands for that person, who may have no contact yet. */
export const ME = "me";

export function useRecipient() {
  const queries = useQueryClient();
  const [own, options] = [useQuery(ownContact()), useQuery(recipientOptions())];
  const [chosen, choose] = useState<string[]>();
  const [address, setAddress] = useState("");
  const isReachable = options.data?.items.some(
    (it) => it.id === `contact/${own.data?.name}` && !it.unreachable,
  );
  const offersMe = Boolean(options.data?.allows_people && (isReachable || own.data?.has_mail_channel));
  const value = chosen ?? (offersMe ? [ME] : []);
  const needsAddress = value.includes(ME) && !isReachable;

  /** Saves the address, if it was asked for. */
  const resolve = async () => {
    if (needsAddress && own.data) await setOwnContact({ ...own.data.details, mail: address });
    const { name } = await queries.fetchQuery({ ...ownContact(), staleTime: 0 });
    const { items } = await queries.fetchQuery({ ...recipientOptions(), staleTime: 0 });
    const ids = [...new Set(value.map((id) => (id === ME ? `contact/${name}` : id)))];
    return { ids, title: ids.map((id) => items.find((it) => it.id === id)?.title ?? id).join(", ") };
  };
  return {
    value,
    choose,
    offersMe,
    address: needsAddress ? address : undefined,
    setAddress,
    resolve,
    isComplete: value.length > 0 && (!needsAddress || isMail(address)),
    hasChannel: options.data?.items.some(({ id }) => id.startsWith("channel/")),
    isReady: !own.isLoading && !options.isLoading,
  };
}

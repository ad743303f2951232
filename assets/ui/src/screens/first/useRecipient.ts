/** Who is notified: one of the receivers, or whoever asks, by mail. */
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import type { Declared } from "../../api/changes";
import { objects, titleOf } from "../../api/objects";
import { useMayChange, useMayChangeShared, useMayEverywhere, useSession } from "../../app/session";
import { isMail } from "../../parts/form/rules";
import { contactOf, ME, mailServer, reachByMail, usualReceiver } from "./me";

export interface Reached {
  receiver: string;
  title: string;
  /** What makes the receiver, where there is none yet. */
  documents: Declared[];
}

export interface WhoState {
  /** Receivers by what people call them; empty while nothing is read, and where there is nobody. */
  receivers: { value: string; label: string }[];
  /** Mail is known to work: an address is all that is missing. */
  byMail: boolean;
  value: string;
  choose: (value: string) => void;
  /** Asked for once; `undefined` where it is not needed. */
  address: string | undefined;
  setAddress: (address: string) => void;
  /** `undefined` while something is missing. */
  reached: Reached | undefined;
  ready: boolean;
}

export function useRecipient(): WhoState {
  const { session } = useSession();
  const account = { user: session?.user ?? "", title: session?.title ?? "" };
  const isAdmin = useMayEverywhere("admin");
  const makes = [useMayChangeShared("contact"), useMayChangeShared("channel")].every(Boolean);
  const contacts = useQuery(objects("contact"));
  const channels = useQuery({ ...objects("channel"), enabled: useMayChange("channel") });
  const receivers = useQuery(objects("receiver"));
  const teams = useQuery(objects("team"));
  const settings = useQuery(objects("settings"));
  const [chosen, choose] = useState<string>();
  const [typed, setAddress] = useState<string>();
  const all = [contacts, channels, receivers, teams, settings];
  const told = {
    contacts: contacts.data?.items ?? [],
    // They may hold secrets: not everybody reads them.
    channels: channels.data?.items ?? [],
    receivers: receivers.data?.items ?? [],
    teams: teams.data?.items ?? [],
  };
  const server = makes ? mailServer(told, isAdmin) : undefined;
  const byDefault = settings.data?.items[0]?.spec.alertmanager?.default_receiver ?? undefined;
  const value = chosen ?? usualReceiver(account, told, server !== undefined, byDefault);
  const contact = contactOf(account, told.contacts);
  const address = typed ?? contact?.spec.mail ?? "";
  const named = told.receivers.find(({ name }) => name === value);

  const reached = (): Reached | undefined => {
    if (value !== ME) return named && { receiver: named.name, title: titleOf(named), documents: [] };
    if (server === undefined || !isMail(address)) return undefined;
    return { ...reachByMail(account, address, server, contact), title: address };
  };
  return {
    receivers: told.receivers.map((each) => ({ value: each.name, label: titleOf(each) })),
    byMail: server !== undefined,
    value,
    choose,
    address: value === ME && (typed !== undefined || !contact?.spec.mail) ? address : undefined,
    setAddress,
    reached: reached(),
    ready: all.every(({ isLoading }) => !isLoading),
  };
}

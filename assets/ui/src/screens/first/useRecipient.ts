/** The recipient: an existing receiver, or the current user by mail. */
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
  /** The objects that create the receiver, if it does not exist. */
  documents: Declared[];
}

export interface WhoState {
  /** Receivers by display name; empty while loading or if there are none. */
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
  const known = {
    contacts: contacts.data?.items ?? [],
    // Channels may hold secrets, so not everybody may read them.
    channels: channels.data?.items ?? [],
    receivers: receivers.data?.items ?? [],
    teams: teams.data?.items ?? [],
  };
  const server = makes ? mailServer(known, isAdmin) : undefined;
  const byDefault = settings.data?.items[0]?.spec.alertmanager?.default_receiver ?? undefined;
  const value = chosen ?? usualReceiver(account, known, server !== undefined, byDefault);
  const contact = contactOf(account, known.contacts);
  const address = typed ?? contact?.spec.mail ?? "";
  const named = known.receivers.find(({ name }) => name === value);

  const reached = (): Reached | undefined => {
    if (value !== ME) return named && { receiver: named.name, title: titleOf(named), documents: [] };
    if (server === undefined || !isMail(address)) return undefined;
    return { ...reachByMail(account, address, server, contact), title: address };
  };
  return {
    receivers: known.receivers.map((each) => ({ value: each.name, label: titleOf(each) })),
    byMail: server !== undefined,
    value,
    choose,
    address: value === ME && (typed !== undefined || !contact?.spec.mail) ? address : undefined,
    setAddress,
    reached: reached(),
    ready: all.every(({ isLoading }) => !isLoading),
  };
}

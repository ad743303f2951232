/** Whom a receiver reaches, and how: its channels, and the people behind them. */
import { useQuery } from "@tanstack/react-query";
import { type Objects, objects, titleOf } from "../api/objects";
import { useMayChange } from "../app/session";
import type core from "../locales/en/core.json";

export interface Reach {
  /** The display name. */
  title: string;
  /** The channels in order, with their recipients. */
  channels: { name: string; title: string; type: string; to: string[] }[];
  /** The titles of its contacts and teams. */
  people: string[];
  /** The rotation whose person on call is also notified. */
  rotation?: string;
  known: boolean;
}

/** Looks up by receiver name. Empty until everything has loaded. */
export function useReach(): (receiver: string) => Reach {
  const receivers = useQuery(objects("receiver")).data?.items;
  // Channel URLs may hold secrets, so not everybody may read them.
  const channels = useQuery({ ...objects("channel"), enabled: useMayChange("channel") }).data?.items;
  const contacts = useQuery(objects("contact")).data?.items;
  const teams = useQuery(objects("team")).data?.items;
  return (name) => reachOf(name, receivers ?? [], channels ?? [], contacts ?? [], teams);
}

export function reachOf(
  name: string,
  receivers: readonly Objects["receiver"][],
  channels: readonly Objects["channel"][],
  contacts: readonly Objects["contact"][],
  teams: readonly Objects["team"][] = [],
): Reach {
  const receiver = receivers.find((each) => each.name === name);
  if (receiver === undefined) return { title: name, channels: [], people: [], known: false };
  const reached = (receiver.spec.channels ?? []).map((channel) => {
    const found = channels.find((each) => each.name === channel);
    if (found === undefined) return { name: channel, title: channel, type: "", to: [] };
    return {
      name: channel,
      title: titleOf(found),
      type: found.spec.type,
      to: recipients(found.spec, contacts),
    };
  });
  const people = [
    ...contacts.filter((each) => receiver.spec.contacts?.includes(each.name)),
    ...teams.filter((each) => receiver.spec.teams?.includes(each.name)),
  ].map(titleOf);
  const rotation = receiver.spec.rotation ?? undefined;
  return {
    title: titleOf(receiver),
    channels: reached,
    people,
    known: true,
    ...(rotation ? { rotation } : {}),
  };
}

/** The channel fields that name recipients. */
interface Ends {
  type: string;
  contacts?: string[];
  to?: string[];
  users?: string[];
  chat?: string;
  topic?: string;
  host?: string;
  program?: string;
  url?: string | null;
}

/**
 * People by title and addresses as they are; of URLs only the host, since a path may be secret. Empty if only the
 * service knows the recipients.
 */
export function recipients(
  spec: Objects["channel"]["spec"],
  contacts: readonly Objects["contact"][],
): string[] {
  const ends: Ends = spec;
  const people = (ends.contacts ?? []).map((name) => {
    const contact = contacts.find((each) => each.name === name);
    return contact ? titleOf(contact) : name;
  });
  const recipients = [
    ...people,
    ...(ends.to ?? []),
    ...(ends.users ?? []),
    ends.chat ?? "",
    ends.topic ?? "",
    ends.program ?? "",
  ].filter(Boolean);
  if (recipients.length > 0 || ends.type === "mail") return recipients;
  return ends.host ? [ends.host] : hostOf(ends.url ?? "");
}

const hostOf = (url: string) => (URL.canParse(url) ? [new URL(url).host] : []);

/** A channel's `spec.type`. */
export type Way = Exclude<keyof (typeof core)["reach"], "to">;

/** The translation key of a channel type. */
export const wayKey = (type: string) => `reach.${type as Way}` as const;

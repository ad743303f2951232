/** The signed-in account as a recipient of notifications. */
import type { Declared } from "../../api/changes";
import type { Objects, Spec } from "../../api/objects";
import { slug } from "../../parts/form/rules";

/** Stands for the account in receiver choices; not a valid object name. */
export const ME = "@me";

export interface Told {
  contacts: readonly Objects["contact"][];
  channels: readonly Objects["channel"][];
  receivers: readonly Objects["receiver"][];
  teams: readonly Objects["team"][];
}

/** The account's fields in the session. */
interface Account {
  user: string;
  title: string;
}

export type Mail = Extract<Spec<"channel">, { type: "mail" }>;

/** Object names are Latin, but external accounts may have any name. */
const nameOf = (user: string) =>
  slug(user) ||
  Array.from(user, (letter) => letter.codePointAt(0)?.toString(36))
    .join("")
    .slice(0, 60);

/** Its contact has its name, or the address that it signs in with. */
export function contactOf({ user }: Account, contacts: Told["contacts"]): Objects["contact"] | undefined {
  const named = contacts.find(({ spec }) => spec.user === user) ?? contacts.find(({ name, spec }) => !spec.user && name === nameOf(user));
  return named ?? contacts.find(({ spec }) => spec.mail === user);
}

/** A channel's recipient fields. */
interface Ends {
  type?: string;
  contacts?: string[];
  to?: string[];
}

/** A receiver that reaches this contact and nobody else. */
function ownReceiver(contact: string, { receivers, channels }: Told): string | undefined {
  const isOwn = (name: string) => {
    const spec: Ends = channels.find((each) => each.name === name)?.spec ?? {};
    return spec.contacts?.join() === contact && !spec.to?.length;
  };
  return receivers.find(({ spec }) => !spec.project && spec.channels.length > 0 && spec.channels.every(isOwn))
    ?.name;
}

/**
 * An existing mail server. Its password is only ever sent to that server, but only an administrator may reuse it in
 * another channel.
 */
export function mailServer({ channels }: Told, isAdmin: boolean): Mail | undefined {
  const mails = channels.flatMap(({ spec }) => (spec.type === "mail" && !spec.project ? [spec] : []));
  return mails.find(({ password_secret }) => isAdmin || !password_secret);
}

/** The default recipient: oneself, one's team, or the default receiver. */
export function usualReceiver(
  account: Account,
  known: Told,
  byMail: boolean,
  byDefault: string | undefined,
): string {
  const contact = contactOf(account, known.contacts)?.name;
  const own = contact && ownReceiver(contact, known);
  const team = known.teams.find(({ spec }) => contact && spec.members?.includes(contact) && spec.receiver);
  const [only, ...others] = known.receivers;
  return (
    own || (byMail ? ME : team?.spec.receiver || byDefault || (others.length === 0 ? (only?.name ?? "") : ""))
  );
}

/** The objects that make the account a receiver: a contact with its address, and a channel over a known server. */
export function reachByMail(
  account: Account,
  address: string,
  server: Mail,
  contact: Objects["contact"] | undefined,
): { receiver: string; documents: Declared[] } {
  const name = contact?.name ?? nameOf(account.user);
  const title = contact?.spec.title || account.title || account.user;
  const { to: _, contacts: __, title: ___, ...same } = server;
  const known = contact?.spec.mail === address;
  return {
    receiver: name,
    documents: [
      ...(known
        ? []
        : [
            {
              kind: "contact",
              name,
              ...(contact ? { labels: contact.labels, if_match: contact.revision } : {}),
              spec: { title, ...contact?.spec, mail: address },
            },
          ]),
      { kind: "channel", name: `${name}-mail`, spec: { ...same, title, contacts: [name] } },
      { kind: "receiver", name, spec: { title, channels: [`${name}-mail`] } },
    ],
  };
}

/** A name that no receiver has yet. */
export const free = (name: string, taken: readonly string[]): string =>
  taken.includes(name) ? free(`${name}-2`, taken) : name;

/** The receiver that goes with a channel which was just described. */
export function receiverOf({ name, spec }: Declared, taken: readonly string[]): Declared {
  const { title, project } = spec as Spec<"channel">;
  return {
    kind: "receiver",
    name: free(name, taken),
    spec: { ...(title ? { title } : {}), ...(project ? { project } : {}), channels: [name] },
  };
}

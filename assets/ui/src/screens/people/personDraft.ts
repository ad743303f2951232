/** The values of a person's form, and the contact and account that they declare. */
import type { Declared } from "../../api/changes";
import type { Objects } from "../../api/objects";
import type { Person } from "../../api/people";
import type { User } from "../../api/types";
import { filled } from "../../parts/form/filled";
import { first, idOf, isMail, isName, slug } from "../../parts/form/rules";
import type { Faults } from "../../parts/form/useFields";
import { ownZone } from "../../parts/zones";
import { isReadable, scopeFault } from "../users/draft";

export interface Stored {
  contact?: Objects["contact"] | undefined;
  user?: User | undefined;
}

export function draftOf({ contact, user }: Stored) {
  const quiet = contact?.spec.quiet_hours;
  return {
    title: contact?.spec.title || user?.spec.title || "",
    mail: contact?.spec.mail ?? "",
    phone: contact?.spec.phone ?? "",
    wechat: contact?.spec.wechat ?? "",
    channels: contact?.spec.channels ?? [],
    from: quiet?.from ?? "",
    to: quiet?.to ?? "",
    zone: quiet ? (quiet.zone ?? "UTC") : ownZone(),
    up_to: quiet?.up_to ?? "warning",
    /** An existing account with another name than the contact's. */
    joined: contact ? (contact.spec.user ?? "") : (user?.name ?? ""),
    addsAccount: false,
    /** `undefined` follows the name until one is typed. */
    username: user?.name ?? contact?.name,
    role: user?.spec.role ?? "viewer",
    scope: user?.spec.scope ?? [],
    allProjects: user !== undefined && !user.spec.scope?.length,
    also: (user?.spec.also ?? []).map((grant, row) => ({ row, ...grant })),
    disabled: user?.spec.disabled ?? false,
  };
}

export type Draft = ReturnType<typeof draftOf>;

/** A Chinese name has no Latin letters, but its mail address has. */
export const usernameOf = ({ username, title, mail }: Draft) =>
  username ?? (slug(title) || slug(mail.split("@")[0] ?? ""));

export function faultsOf(draft: Draft, { contact, user }: Stored): Faults<Draft> {
  const isNew = !contact && !user;
  const { title, mail, from, to, scope, also } = draft;
  return {
    title: first([!isNew || title.trim() !== "", "required"]),
    mail: first([mail === "" || isMail(mail), "mail"]),
    from: first([from !== "" || to === "", "required"]),
    to: first([to !== "" || from === "", "required"]),
    username: first([!draft.addsAccount || isName(usernameOf(draft)), "name"]),
    scope: user || draft.addsAccount ? scopeFault(scope, draft.allProjects) : undefined,
    also: first(
      [also.every((grant) => grant.scope.length > 0), "somewhere"],
      [also.every((grant) => isReadable(grant.scope)), "matcher"],
    ),
  };
}

export function contactOf(draft: Draft, { contact }: Stored, everyone: readonly Person[]): Declared {
  const { title, mail, phone, wechat, channels, from, to, zone, up_to } = draft;
  const account = draft.addsAccount ? usernameOf(draft) : draft.joined;
  // With the name of another account, the contact would be joined to it.
  const taken = everyone.flatMap((it) => [it.contact ?? "", it.user === account ? "" : (it.user ?? "")]);
  const name = contact?.name ?? idOf(usernameOf(draft) || title, "person", taken);
  const { subscriptions, external, user } = contact?.spec ?? {};
  const spec = {
    ...filled({ title, mail, phone, wechat, user: account === name ? "" : account }),
    ...(channels.length === 0 ? {} : { channels }),
    ...(from === "" ? {} : { quiet_hours: { from, to, zone, up_to } }),
    ...(subscriptions && mail !== "" ? { subscriptions } : {}),
    ...(external && user === account ? { external } : {}),
  };
  return { kind: "contact", name, labels: contact?.labels ?? {}, spec };
}

export function accountOf(draft: Draft, { user }: Stored): Declared {
  const { title, role, scope, disabled } = draft;
  const also = draft.also.map(({ row: _, ...grant }) => grant);
  const spec = { title: title.trim(), role, scope, also, disabled };
  return { kind: "user", name: user?.name ?? usernameOf(draft), labels: user?.labels ?? {}, spec };
}

/** Converts between recipients, each `KIND/NAME`, and the receiver that notifies them. */
import type { Declared } from "../../api/changes";
import type { Objects, Spec } from "../../api/objects";
import { idOf } from "../../parts/form/rules";

export const kinds = ["contact", "rotation", "team", "channel"] as const;
export const kindOf = (id: string) => id.split("/")[0];
export const nameOf = (id: string) => id.split("/")[1] ?? "";

/** Without duplicates. A receiver has one rotation, so the last one replaces the others. */
export function normalized(recipients: string[]): string[] {
  const rotation = recipients.filter((id) => kindOf(id) === "rotation").at(-1);
  return [...new Set(recipients)].filter((id) => kindOf(id) !== "rotation" || id === rotation);
}

export function recipientsOf({ contacts, rotation, teams, channels }: Spec<"receiver">): string[] {
  const names = [contacts, rotation ? [rotation] : [], teams, channels];
  return kinds.flatMap((kind, at) => (names[at] ?? []).map((name) => `${kind}/${name}`));
}

/** Empty `contacts` and `teams` are left out, since a cluster refuses them during an upgrade. */
export function receiverFields(recipients: string[]) {
  const [contacts, rotations, teams, channels = []] = kinds.map((kind) => {
    const names = recipients.filter((id) => kindOf(id) === kind).map(nameOf);
    return names.length > 0 ? names : undefined;
  });
  return { contacts, rotation: rotations?.[0], teams, channels };
}

/** The receiver of a choice changes with it, so nothing else should use it. */
export const isReusable = ({ labels }: Objects["receiver"]) => !labels?.recipients_of;

/** The receiver of a project for exactly these recipients, with its document if it is new. */
export function receiverFor(
  recipients: string[],
  title: string,
  project: string,
  all: Objects["receiver"][],
): { name: string; documents: Declared[] } {
  const key = (ids: string[]) => [...ids].sort().join();
  const same = all.filter((it) => isReusable(it) && key(recipientsOf(it.spec)) === key(recipients));
  const found = same.find(({ spec }) => (spec.project ?? "") === project);
  if (found) return { name: found.name, documents: [] };
  const taken = all.map((it) => it.name);
  const name = idOf([project, ...recipients.map(nameOf)].join(" "), "receiver", taken);
  const spec = { title, project: project || undefined, ...receiverFields(recipients) };
  return { name, documents: [{ kind: "receiver", name, spec }] };
}

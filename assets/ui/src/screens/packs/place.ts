/** Where a form's exporter runs: on machines, or on the nodes. */
import type { Pack } from "../../api/packs";
import { type Draft, listOf, textOf } from "./draft";

interface Host {
  name: string;
  spec: { address: string };
}

export const hostsField = (pack: Pack) => pack.fields.find(({ type }) => type === "hosts");

export const isCentral = (pack: Pack, draft: Draft) =>
  Boolean(pack.central) && textOf(draft, "central") === "true";

/** The name or IP address in the server's address, or in that of the first device. */
function machineOf(pack: Pack, draft: Draft): string {
  const field = pack.fields.find(({ name, type }) => name === "address" || type === "list");
  const address = (field && listOf(draft, field.name)[0]) ?? "";
  const [, bracketed, plain] = /^(?:[\w+]+:\/\/)?(?:[^/]*@)?(?:\[(.*)\]|([^:/?]*))/.exec(address) ?? [];
  return (bracketed ?? plain ?? "").toLowerCase();
}

export const isLoopback = (pack: Pack, draft: Draft) =>
  /^(localhost|127\.[\d.]+|::1)$/.test(machineOf(pack, draft));

/** The draft with one place. Until the user chooses, it is the machine with that address, or else the nodes. */
function withPlace(pack: Pack, draft: Draft, hosts: readonly Host[] | undefined): Draft {
  const field = hostsField(pack)?.name;
  if (!pack.central || !field) return draft;
  const onNodes = { ...draft, central: "true", [field]: [] };
  if (isCentral(pack, draft)) return onNodes;
  if (textOf(draft, "central") !== "" || listOf(draft, field).length > 0 || !hosts) return draft;
  const machine = machineOf(pack, draft);
  const host = hosts.find(({ name, spec }) => name === machine || spec.address === machine);
  if (host) return { ...draft, [field]: [host.name] };
  return hosts.length === 0 || (machine !== "" && !isLoopback(pack, draft)) ? onNodes : draft;
}

/** The draft with its place and, until the user types one, the default address. A loopback is none for the nodes. */
export function placed(pack: Pack, draft: Draft, hosts: readonly Host[] | undefined): Draft {
  const address = pack.fields.find(({ name }) => name === "address")?.default;
  if (address === undefined || "address" in draft) return withPlace(pack, draft, hosts);
  const result = withPlace(pack, { ...draft, address }, hosts);
  return isCentral(pack, result) && isLoopback(pack, result) ? { ...result, address: "" } : result;
}

/** Empty while it lacks its user name. */
export function accountOf(pack: Pack, draft: Draft): string {
  const parts = (pack.central?.account ?? "").split(/\$\{user\}/);
  const user = textOf(draft, "user").trim();
  return parts.length > 1 && user === "" ? "" : parts.join(user);
}

/** Whether an edit gives the monitor new series. A move between one machine and the nodes does not. */
export function startsNewHistory(pack: Pack, start: Draft, draft: Draft): boolean {
  const lead = pack.fields.find((it) => !it.advanced);
  return pack.fields.some(({ name, type }) => {
    if (type === "project") return textOf(start, name) !== textOf(draft, name);
    if (type !== "hosts" && (type !== "list" || name !== lead?.name)) return false;
    const [before, after] = [listOf(start, name), listOf(draft, name)];
    if (type === "hosts" && isCentral(pack, start) !== isCentral(pack, draft)) {
      return before.length + after.length > 1;
    }
    // Without hosts, the nodes have checked it.
    return before.length === 0 ? after.length > 0 : before.some((it) => !after.includes(it));
  });
}

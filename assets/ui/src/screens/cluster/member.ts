/** Interprets the member list: diverged nodes, the cost of a removal, and the join command. */
import type { ClusterNode, Member, Status } from "../../api/types";
import { isProgram } from "../home/summary";

/** The server treats a node as unavailable after this much silence. */
const SILENT_MS = 10_000;

export function isSilent(member: Member): boolean {
  return member.last_contact_ms == null || member.last_contact_ms >= SILENT_MS;
}

/** The nodes that applied the same log but reached a different state. */
export function apart(nodes: readonly ClusterNode[]): string[] {
  const reporting = nodes.filter((node) => node.index != null && node.state_hash);
  return reporting
    .filter((node) =>
      reporting.some((other) => other.index === node.index && other.state_hash !== node.state_hash),
    )
    .map((node) => node.name);
}

export interface Loss {
  /** Voters that stay. */
  stay: number;
  /** How many more nodes can fail before changes become impossible. */
  spare: number;
  /** Programs that stop on it. */
  programs: string[];
  /** Its recorded data would then exist only on its own disk. */
  records: boolean;
}

/** What is lost by removing a member. */
export function lossOf(member: Member, members: readonly Member[], status: Status | undefined): Loss {
  const staying = members.filter((each) => each.id !== member.id && each.voter);
  const needed = Math.floor(staying.length / 2) + 1;
  const up = staying.filter((each) => !isSilent(each)).length;
  const programs = (status?.components ?? [])
    .filter((component) => component.node === member.id)
    .map((component) => component.name)
    .sort();
  return {
    stay: staying.length,
    spare: Math.max(0, up - needed),
    programs,
    records: programs.some((program) => isProgram(program, "prometheus")),
  };
}

/** A host name or address with an optional port, and no shell metacharacters. */
export function isAddress(text: string): boolean {
  return /^(\[[0-9a-fA-F:]+\]|[A-Za-z0-9._-]+)(:\d{1,5})?$/.test(text);
}

/** The commands for the new machine: write the token to an owner-only file, then start the node. */
export function joinCommand(members: readonly Member[], address: string, token: string): string {
  const active = members.filter((each) => each.state === "settled" && !isSilent(each));
  const cluster = [...new Set([...active.map((each) => each.address), address])];
  return [
    "(umask 077; cat > node.token) <<'END'",
    token,
    "END",
    `watchkeep up --cluster ${cluster.join(",")} --token-file node.token`,
  ].join("\n");
}

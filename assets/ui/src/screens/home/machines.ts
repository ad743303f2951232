/** The queries about machines and how their results are combined. */
import type { Scope } from "../../api/queries";
import type { Sample } from "../../api/values";
import { noDisk, noMount } from "../../parts/graphs/virtualDevices";
import { scopeMatchers, writeMatcher } from "../../parts/matchers";

/** The list's length. */
const MOST = 5;
/** The forecast horizon; anything further is a guess. */
const AHEAD_S = 30 * 86_400;

const select = (metric: string, ...matchers: string[]) => `${metric}{${matchers.join(",")}}`;

/** Share of the processor that is in use, by machine. */
function cpu(matchers: readonly string[]): string {
  const used = (metric: string) =>
    `1 - avg by (instance) (rate(${select(metric, 'mode="idle"', ...matchers)}[5m]))`;
  return `${used("node_cpu_seconds_total")} or ${used("windows_cpu_time_total")}`;
}

const equal = (name: string, value: string) => writeMatcher({ name, op: "=", value });

/** A rate outlasts its machine by five minutes. */
export const busiest = (scope: Scope) =>
  `topk(${MOST}, (${cpu(scopeMatchers(scope))}) and on (instance) ${select("", '__name__=~"node_cpu_seconds_total|windows_cpu_time_total"', 'mode="idle"', ...scopeMatchers(scope))})`;
export const cpuOf = (instance: string) => cpu([equal("instance", instance)]);

/** Share of one disk that is in use. */
export function diskOf(instance: string, mountpoint: string): string {
  const of = (metric: string) => select(metric, equal("instance", instance), equal("mountpoint", mountpoint));
  return `1 - ${of("node_filesystem_avail_bytes")} / ${of("node_filesystem_size_bytes")}`;
}

/** Seconds until disks are full at the trend of the last six hours; needs three hours of data. */
export function filling(scope: Scope): string {
  const free = select("node_filesystem_avail_bytes", noDisk, noMount, ...scopeMatchers(scope));
  return `(${free} / -deriv(${free}[6h]) > 0 < ${AHEAD_S}) and ${free} offset 3h`;
}

/** Share in use: of the fullest disks, and of those that fill. */
export function fullest(scope: Scope): string {
  const of = (metric: string) => select(metric, noDisk, noMount, ...scopeMatchers(scope));
  const used = `1 - ${of("node_filesystem_avail_bytes")} / ${of("node_filesystem_size_bytes")}`;
  return `topk(${MOST}, ${used}) or ((${used}) and (${filling(scope)}))`;
}

export interface Disk {
  key: string;
  instance: string;
  mountpoint: string;
  /** Share in use. */
  used: number;
  /** Seconds from now; none = not within a month. */
  full_s: number | undefined;
}

/** Sorts by time until full, then by usage. A disk that is mounted twice appears once. */
export function disksOf(used: readonly Sample[], filling: readonly Sample[]): Disk[] {
  const keyOf = ({ instance = "", device = "", mountpoint = "" }: Record<string, string>) =>
    JSON.stringify([instance, device || mountpoint]);
  const ends = new Map(filling.map(({ labels, values }) => [keyOf(labels), Number(values[0])]));
  const disks = used.map(({ labels, values }) => ({
    key: keyOf(labels),
    instance: labels.instance ?? "",
    mountpoint: labels.mountpoint ?? "",
    used: Number(values[0]),
    full_s: ends.get(keyOf(labels)),
  }));
  const once = new Map(disks.reverse().map((disk) => [disk.key, disk]));
  return [...once.values()]
    .sort((a, b) => (a.full_s ?? AHEAD_S * 2) - (b.full_s ?? AHEAD_S * 2) || b.used - a.used)
    .slice(0, MOST);
}

/**
 * Graphs across many machines and programs, such as a project's: one line each, so that an exhausted one stands out.
 */

import type { Curve, Offer, Select } from "./offer";
import { offersOf } from "./offers";
import { noDisk, noMount, noWire } from "./virtualDevices";

const by = ["instance"];
const MOST = 8;
const ofMachines = /^(node|windows)_/;

const share = (free: string, size: string) => `1 - ${free} / ${size}`;

/** Both directions. A machine with only virtual interfaces (a container) shows those. */
function traffic({ rate }: Select): string {
  const both = (...more: string[]) =>
    `(${rate("node_network_receive_bytes_total", ...more)} + ${rate("node_network_transmit_bytes_total", ...more)})`;
  return `8 * sum by (instance) (${both(noWire)} or (${both()} unless on (instance) ${both(noWire)}))`;
}

const machines: readonly Offer[] = [
  {
    title: { known: "cpu" },
    unit: "ratio",
    needs: ["node_cpu_seconds_total", "windows_cpu_time_total"],
    curves: ({ rate }) => {
      const used = (metric: string) => `1 - avg by (instance) (${rate(metric, 'mode="idle"')})`;
      return [{ by, expr: `${used("node_cpu_seconds_total")} or ${used("windows_cpu_time_total")}` }];
    },
  },
  {
    title: { known: "memory" },
    unit: "ratio",
    needs: ["node_memory_MemAvailable_bytes", "windows_memory_physical_total_bytes"],
    curves: ({ of }) => {
      const linux = share(of("node_memory_MemAvailable_bytes"), of("node_memory_MemTotal_bytes"));
      const windows = share(
        of("windows_memory_physical_free_bytes"),
        of("windows_memory_physical_total_bytes"),
      );
      return [{ by, expr: `${linux} or ${windows}` }];
    },
  },
  {
    title: { known: "disk" },
    unit: "ratio",
    needs: ["node_filesystem_avail_bytes", "windows_logical_disk_free_bytes"],
    curves: ({ of }) => {
      const fullest = (disks: string) => `max by (instance) (${disks})`;
      const linux = share(
        of("node_filesystem_avail_bytes", noDisk, noMount),
        of("node_filesystem_size_bytes", noDisk, noMount),
      );
      const windows = share(of("windows_logical_disk_free_bytes"), of("windows_logical_disk_size_bytes"));
      return [{ by, expr: `${fullest(linux)} or ${fullest(windows)}` }];
    },
  },
  {
    title: { known: "network" },
    unit: "bits/s",
    needs: ["node_network_receive_bytes_total"],
    curves: (select) => [{ by, expr: traffic(select) }],
  },
];

/** Services before the machines that they run on. */
export function fleetOffers(names: readonly string[]): readonly Offer[] {
  const known = new Set(names);
  const found = machines.filter(({ needs }) => needs.some((name) => known.has(name)));
  const { offers } = offersOf(names.filter((name) => !ofMachines.test(name)));
  // An exporter's own memory is of no interest next to what it measures.
  const isOwn = ({ needs }: Offer) => needs.some((name) => name.startsWith("process_"));
  const services = found.length > 0 ? offers.filter((offer) => !isOwn(offer)) : offers;
  return [...services.map(apart), ...found].slice(0, MOST);
}

/** Named curves also name their instance. */
function apart(offer: Offer): Offer {
  const withGrouping = (curve: Curve): Curve => (curve.name && !curve.by ? { ...curve, by } : curve);
  return { ...offer, curves: (select) => offer.curves(select).map(withGrouping) };
}

/** Graphs of machines, by the exporter that measures them. */

import type { Offer, OfferName, Select } from "./offer";
import { noDisk, noDrive, noMount, noWire } from "./virtualDevices";

/** Of wires; a machine that has none (a container) shows what it has. */
const wires = ({ rate }: Select, metric: string) => {
  const real = rate(metric, noWire);
  return `8 * (${real} or (${rate(metric)} unless on () ${real}))`;
};

/** node_exporter, on Linux. */
const linux: Offer[] = [
  {
    title: { known: "cpu" },
    unit: "ratio",
    needs: ["node_cpu_seconds_total"],
    curves: ({ rate }) => [
      { name: "all_cores", expr: `1 - avg(${rate("node_cpu_seconds_total", 'mode="idle"')})` },
      // An average hides the one core that is at its end.
      { name: "busiest_core", expr: `1 - min(${rate("node_cpu_seconds_total", 'mode="idle"')})` },
    ],
  },
  {
    title: { known: "memory" },
    unit: "bytes",
    needs: ["node_memory_MemAvailable_bytes"],
    curves: ({ of }) => [
      { name: "used", expr: `${of("node_memory_MemTotal_bytes")} - ${of("node_memory_MemAvailable_bytes")}` },
      { name: "total", expr: of("node_memory_MemTotal_bytes") },
    ],
  },
  {
    title: { known: "disk" },
    unit: "ratio",
    needs: ["node_filesystem_avail_bytes"],
    curves: ({ of }) => [
      {
        by: ["mountpoint"],
        expr: `max by (mountpoint) (1 - ${of("node_filesystem_avail_bytes", noDisk, noMount)} / ${of("node_filesystem_size_bytes", noDisk, noMount)})`,
      },
    ],
  },
  {
    title: { known: "network" },
    unit: "bits/s",
    needs: ["node_network_receive_bytes_total"],
    curves: (select) => [
      { name: "in", by: ["device"], expr: wires(select, "node_network_receive_bytes_total") },
      { name: "out", by: ["device"], expr: wires(select, "node_network_transmit_bytes_total") },
    ],
  },
  {
    title: { known: "disk_io" },
    unit: "bytes/s",
    needs: ["node_disk_read_bytes_total"],
    curves: ({ rate }) => [
      { name: "read", by: ["device"], expr: rate("node_disk_read_bytes_total", noDrive) },
      { name: "written", by: ["device"], expr: rate("node_disk_written_bytes_total", noDrive) },
    ],
  },
  {
    title: { known: "load" },
    unit: "number",
    needs: ["node_load1"],
    curves: ({ of }) => [
      { name: "load", expr: of("node_load1") },
      { name: "cores", expr: `count(${of("node_cpu_seconds_total", 'mode="idle"')})` },
    ],
  },
];

/** windows_exporter; older ones have other names for memory. */
const windows: Offer[] = [
  {
    title: { known: "cpu" },
    unit: "ratio",
    needs: ["windows_cpu_time_total"],
    curves: ({ rate }) => [
      { name: "all_cores", expr: `1 - avg(${rate("windows_cpu_time_total", 'mode="idle"')})` },
      { name: "busiest_core", expr: `1 - min(${rate("windows_cpu_time_total", 'mode="idle"')})` },
    ],
  },
  {
    title: { known: "memory" },
    unit: "bytes",
    needs: ["windows_memory_physical_total_bytes", "windows_cs_physical_memory_bytes"],
    curves: ({ of }) => {
      const total = `(${of("windows_memory_physical_total_bytes")} or ${of("windows_cs_physical_memory_bytes")})`;
      const free = `(${of("windows_memory_physical_free_bytes")} or ${of("windows_os_physical_memory_free_bytes")})`;
      return [
        { name: "used", expr: `${total} - ${free}` },
        { name: "total", expr: total },
      ];
    },
  },
  {
    title: { known: "disk" },
    unit: "ratio",
    needs: ["windows_logical_disk_free_bytes"],
    curves: ({ of }) => [
      {
        by: ["volume"],
        expr: `1 - ${of("windows_logical_disk_free_bytes", 'volume!~"HarddiskVolume.*"')} / ${of("windows_logical_disk_size_bytes")}`,
      },
    ],
  },
  {
    title: { known: "network" },
    unit: "bits/s",
    needs: ["windows_net_bytes_received_total"],
    curves: ({ rate }) => [
      { name: "in", by: ["nic"], expr: `8 * ${rate("windows_net_bytes_received_total")}` },
      { name: "out", by: ["nic"], expr: `8 * ${rate("windows_net_bytes_sent_total")}` },
    ],
  },
];

const ofParts = (known: OfferName, unit: "ratio" | "celsius", metric: string): Offer => ({
  title: { known },
  unit,
  needs: [metric],
  curves: ({ of }) => [
    { by: ["part"], expr: `max by (part) (${of(metric)})${unit === "ratio" ? " / 100" : ""}` },
  ],
});

/** snmp_exporter: switches, routers, whatever has ports. */
const devices: Offer[] = [
  ofParts("cpu", "ratio", "device_cpu_percent"),
  ofParts("memory", "ratio", "device_memory_percent"),
  ofParts("temperature", "celsius", "device_temperature_celsius"),
  {
    title: { known: "network" },
    unit: "bits/s",
    needs: ["ifHCInOctets"],
    curves: ({ rate }) => [
      { name: "in", by: ["ifName", "ifDescr", "ifIndex"], expr: `8 * ${rate("ifHCInOctets")} > 0` },
      { name: "out", by: ["ifName", "ifDescr", "ifIndex"], expr: `8 * ${rate("ifHCOutOctets")} > 0` },
    ],
  },
];

export const machines: readonly Offer[] = [...linux, ...windows, ...devices];

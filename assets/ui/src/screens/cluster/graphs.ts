/** Graphs of the cluster itself: its own scrape job covers every program on every node. */
import type { Offer } from "../../parts/graphs/offer";

/** Selects Watchkeep's own series. */
export const own = 'job="watchkeep"';

/** Where there are several shards each scrapes the job: the same value may be there twice. */
export const offers: readonly Offer[] = [
  {
    title: { known: "programs_memory" },
    unit: "bytes",
    needs: ["process_resident_memory_bytes"],
    curves: ({ of }) => [
      {
        by: ["program"],
        expr: `label_join(max by (node, component, shard) (${of("process_resident_memory_bytes")}), "program", " ", "node", "component")`,
      },
    ],
  },
  {
    title: { known: "samples" },
    unit: "per_second",
    needs: ["prometheus_tsdb_head_samples_appended_total"],
    curves: ({ rate }) => [
      {
        by: ["node"],
        expr: `sum by (node) (max by (node, shard, type) (${rate("prometheus_tsdb_head_samples_appended_total")}))`,
      },
    ],
  },
  {
    title: { known: "data_disk" },
    unit: "ratio",
    needs: ["watchkeep_data_disk_available_bytes"],
    curves: ({ of }) => [
      {
        by: ["node"],
        expr: `max by (node) (1 - ${of("watchkeep_data_disk_available_bytes")} / ${of("watchkeep_data_disk_size_bytes")})`,
      },
    ],
  },
];

/** Graphs for software on machines: probes, databases and any instrumented program. */
import type { Offer } from "./offer";

/** blackbox_exporter. */
const probes: Offer[] = [
  {
    title: { known: "answer_time" },
    unit: "seconds",
    needs: ["probe_duration_seconds"],
    curves: ({ of }) => [{ name: "took", expr: of("probe_duration_seconds") }],
  },
  {
    title: { known: "answers" },
    unit: "ratio",
    needs: ["probe_success"],
    curves: ({ of }) => [{ name: "answered", expr: of("probe_success") }],
  },
  {
    title: { known: "certificate" },
    unit: "seconds",
    needs: ["probe_ssl_earliest_cert_expiry"],
    curves: ({ of }) => [{ name: "left", expr: `${of("probe_ssl_earliest_cert_expiry")} - time()` }],
  },
];

/** mysqld_exporter, postgres_exporter, redis_exporter. */
const databases: Offer[] = [
  {
    title: { known: "queries" },
    unit: "per_second",
    needs: ["mysql_global_status_queries"],
    curves: ({ rate }) => [
      { name: "per_second", expr: rate("mysql_global_status_queries") },
      { name: "slow", expr: rate("mysql_global_status_slow_queries") },
    ],
  },
  {
    title: { known: "connections" },
    unit: "number",
    needs: ["mysql_global_status_threads_connected"],
    curves: ({ of }) => [
      { name: "open", expr: of("mysql_global_status_threads_connected") },
      { name: "most", expr: of("mysql_global_variables_max_connections") },
    ],
  },
  {
    title: { known: "transactions" },
    unit: "per_second",
    needs: ["pg_stat_database_xact_commit"],
    curves: ({ rate }) => [
      { name: "committed", expr: `sum(${rate("pg_stat_database_xact_commit")})` },
      { name: "rolled_back", expr: `sum(${rate("pg_stat_database_xact_rollback")})` },
    ],
  },
  {
    title: { known: "connections" },
    unit: "number",
    needs: ["pg_stat_database_numbackends"],
    curves: ({ of }) => [
      { name: "open", expr: `sum(${of("pg_stat_database_numbackends")})` },
      { name: "most", expr: of("pg_settings_max_connections") },
    ],
  },
  {
    title: { known: "size" },
    unit: "bytes",
    needs: ["pg_database_size_bytes"],
    curves: ({ of }) => [{ by: ["datname"], expr: of("pg_database_size_bytes") }],
  },
  {
    title: { known: "queries" },
    unit: "per_second",
    needs: ["redis_commands_processed_total"],
    curves: ({ rate }) => [{ name: "per_second", expr: rate("redis_commands_processed_total") }],
  },
  {
    title: { known: "hits" },
    unit: "per_second",
    needs: ["redis_keyspace_hits_total"],
    curves: ({ rate }) => [
      { name: "found", expr: rate("redis_keyspace_hits_total") },
      { name: "missed", expr: rate("redis_keyspace_misses_total") },
    ],
  },
  {
    title: { known: "connections" },
    unit: "number",
    needs: ["redis_connected_clients"],
    curves: ({ of }) => [{ name: "open", expr: of("redis_connected_clients") }],
  },
  {
    title: { known: "memory" },
    unit: "bytes",
    needs: ["redis_memory_used_bytes"],
    curves: ({ of }) => [{ name: "used", expr: of("redis_memory_used_bytes") }],
  },
];

/** The process metrics that every Prometheus client library exposes. */
const GC_TIMES = [
  "go_gc_duration_seconds_sum",
  "nodejs_gc_duration_seconds_sum",
  "jvm_gc_pause_seconds_sum",
  "jvm_gc_collection_seconds_sum",
];

export const process: readonly Offer[] = [
  {
    title: { known: "process_cpu" },
    unit: "ratio",
    needs: ["process_cpu_seconds_total"],
    curves: ({ rate }) => [{ name: "used", expr: rate("process_cpu_seconds_total") }],
  },
  {
    title: { known: "process_memory" },
    unit: "bytes",
    needs: ["process_resident_memory_bytes"],
    curves: ({ of }) => [{ name: "used", expr: of("process_resident_memory_bytes") }],
  },
  {
    title: { known: "files" },
    unit: "number",
    needs: ["process_open_fds"],
    curves: ({ of }) => [
      { name: "open", expr: of("process_open_fds") },
      { name: "most", expr: of("process_max_fds") },
    ],
  },
];

/** What a language's runtime says, beside the process. */
export const runtimes: readonly Offer[] = [
  {
    title: { known: "heap" },
    unit: "bytes",
    needs: ["go_memstats_heap_alloc_bytes", "nodejs_heap_size_used_bytes", "jvm_memory_used_bytes"],
    curves: ({ of }) => [
      {
        name: "used",
        expr: `${of("go_memstats_heap_alloc_bytes")} or ${of("nodejs_heap_size_used_bytes")} or sum without (id) (${of("jvm_memory_used_bytes", 'area="heap"')})`,
      },
    ],
  },
  {
    title: { known: "restarts" },
    unit: "number",
    needs: ["process_start_time_seconds"],
    curves: ({ of, window }) => [{ expr: `changes(${of("process_start_time_seconds")}[${window}s])` }],
  },
  {
    title: { known: "gc_time" },
    unit: "ratio",
    needs: GC_TIMES,
    curves: ({ rate }) => [
      { expr: `sum without (kind, action, cause, gc) (${GC_TIMES.map((it) => rate(it)).join(" or ")})` },
    ],
  },
  {
    title: { known: "gc_runs" },
    unit: "per_second",
    needs: ["python_gc_collections_total"],
    curves: ({ rate }) => [{ by: ["generation"], expr: rate("python_gc_collections_total") }],
  },
];

const jobs: Offer[] = [
  {
    title: { known: "answers" },
    unit: "ratio",
    needs: ["watchkeep_job_up"],
    curves: ({ of }) => [{ name: "answered", expr: of("watchkeep_job_up") }],
  },
  {
    title: { known: "run_time" },
    unit: "seconds",
    needs: ["watchkeep_job_duration_seconds"],
    curves: ({ of }) => [{ expr: of("watchkeep_job_duration_seconds") }],
  },
  {
    title: { known: "since_success" },
    unit: "seconds",
    needs: ["watchkeep_job_last_success_timestamp_seconds"],
    curves: ({ of }) => [{ expr: `time() - ${of("watchkeep_job_last_success_timestamp_seconds")}` }],
  },
];

export const programs: readonly Offer[] = [...probes, ...jobs, ...databases];

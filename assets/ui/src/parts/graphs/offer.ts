/** The graphs available for a machine, in the order in which people look for them. */
import type { Unit } from "../chart/unit";

/** Writes selectors of one scraped address. */
export interface Select {
  /** `metric{instance="…",…}`, with more matchers where need be. */
  of: (metric: string, ...matchers: string[]) => string;
  /** Its rate per second over a window that always has enough scrapes. */
  rate: (metric: string, ...matchers: string[]) => string;
  /** That window, in seconds. */
  window: number;
}

export interface Curve {
  expr: string;
  /** Key below `graphs.line`; without one its labels name each series. */
  name?: CurveName;
  /** The first of these labels that there is tells series of one curve apart. */
  by?: readonly string[];
}

export interface Offer {
  /** Key below `graphs.of`, or the metric that is drawn as it is. */
  title: { known: OfferName } | { metric: string };
  unit: Unit;
  /** The graph needs at least one of these metrics. */
  needs: readonly string[];
  curves: (select: Select) => readonly Curve[];
}

export type OfferName =
  | "cpu"
  | "memory"
  | "disk"
  | "network"
  | "disk_io"
  | "load"
  | "temperature"
  | "answers"
  | "answer_time"
  | "certificate"
  | "run_time"
  | "since_success"
  | "process_cpu"
  | "process_memory"
  | "files"
  | "heap"
  | "restarts"
  | "gc_time"
  | "gc_runs"
  | "requests"
  | "failures"
  | "queries"
  | "connections"
  | "transactions"
  | "hits"
  | "size"
  | "programs_memory"
  | "samples"
  | "data_disk";

export type CurveName =
  | "all_cores"
  | "busiest_core"
  | "used"
  | "total"
  | "in"
  | "out"
  | "read"
  | "written"
  | "load"
  | "cores"
  | "answered"
  | "took"
  | "left"
  | "open"
  | "most"
  | "per_second"
  | "requests"
  | "failed"
  | "mean"
  | "p50"
  | "p95"
  | "slow"
  | "committed"
  | "rolled_back"
  | "found"
  | "missed";

/** The rate window in seconds: four scrapes, so that one may be missing, and wide enough to skip no point. */
export function windowOf(interval: number, step: number): number {
  return Math.max(interval * 4, step);
}

export function selectOf(matchers: string, window: number): Select {
  const of: Select["of"] = (metric, ...more) => `${metric}{${[matchers, ...more].join(",")}}`;
  return { of, window, rate: (metric, ...more) => `rate(${of(metric, ...more)}[${window}s])` };
}

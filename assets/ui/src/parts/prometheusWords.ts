/** The editor's completions: names and values from the running Prometheus. */

import type { PrometheusClient } from "@prometheus-io/codemirror-promql/dist/esm/client/prometheus";
import { getPrometheus, queryPath } from "../api/prometheus";

interface Answer<Data> {
  data: Data;
}
/** Older names are not offered. */
const LOOK_BACK_S = 12 * 3600;

function since(): string {
  return String(Math.floor(Date.now() / 1000) - LOOK_BACK_S);
}

const selector = (metric?: string): Record<string, string> => (metric ? { "match[]": metric } : {});

export function prometheusWords(region?: string): PrometheusClient {
  async function ask<Data>(path: string, fallback: Data, params: Record<string, string> = {}): Promise<Data> {
    try {
      return (await getPrometheus<Answer<Data>>(queryPath(path, region), { start: since(), ...params })).data;
    } catch {
      // Completion is optional, so errors are ignored.
      return fallback;
    }
  }

  return {
    labelNames: (metric) => ask<string[]>("labels", [], selector(metric)),
    labelValues: (label, metric) =>
      ask<string[]>(`label/${encodeURIComponent(label)}/values`, [], selector(metric)),
    metricNames: () => ask<string[]>("label/__name__/values", []),
    metricMetadata: () => ask<Record<string, { type: string; help: string }[]>>("metadata", {}),
    series: async (metric) => {
      const found = await ask<Record<string, string>[]>("series", [], { ...selector(metric), limit: "500" });
      return found.map((labels) => new Map(Object.entries(labels)));
    },
    // Not served by the portal's proxy, and not needed.
    flags: async () => ({}),
  };
}

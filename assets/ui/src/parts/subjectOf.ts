/** The display name of an alert's subject. */
import type { Labels } from "../api/types";

interface About {
  /** A region that runs an older release sends no title. */
  monitor?: { name: string; title?: string } | null;
  labels: Labels;
}

/** Its monitor's name, or else what its labels say. */
export function subjectOf({ monitor, labels }: About) {
  // The cluster's own programs go by their node.
  if (!monitor && labels.component && labels.node) return labels.node;
  // The `host` of a probe is the machine that it is sent from.
  return (monitor?.title || monitor?.name) ?? (labels.via ? undefined : labels.host) ?? labels.instance;
}

/** A summary with that name where its rule has filled in `host:port`. Other instances are names already. */
export function withSubject(summary: string, alert: About): string {
  const { instance = "" } = alert.labels;
  return /^[^/]+:\d+$/.test(instance) ? summary.split(instance).join(subjectOf(alert)) : summary;
}

import type { Monitor, MonitorEvent } from "../../api/monitors";

/** When the present state began, in milliseconds; `undefined` where that is not known. Events are the newest first. */
export function stateSince(
  { state, alerts }: Pick<Monitor, "state" | "alerts">,
  events: readonly Pick<MonitorEvent, "outage" | "from" | "to">[],
): number | undefined {
  const outage = events.find((event) => event.outage);
  const ends = events.map(({ to }) => to).filter((to) => to != null);
  const since = {
    down: outage?.to ? undefined : outage?.from,
    up: outage?.to ? ends.toSorted().at(-1) : undefined,
    degraded: alerts[0]?.failing_since ?? alerts[0]?.starts_at,
    maintenance: undefined,
    paused: undefined,
    unknown: undefined,
  }[state];
  return since ? Date.parse(since) : undefined;
}

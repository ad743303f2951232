import type { Monitor } from "../../api/monitors";
import { withSubject } from "../../parts/subjectOf";

/** The reason of a degraded monitor is the summary of its worst alert. */
export const reasonOf = (monitor: Monitor) =>
  monitor.state === "degraded"
    ? withSubject(monitor.reason, { monitor, labels: monitor.labels })
    : monitor.reason;

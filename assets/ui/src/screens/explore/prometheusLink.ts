/**
 * Converts links to Prometheus' graph page into Explore's parameters. Every alert carries one, and people bookmark them
 * (`/graph?g0.expr=…&g0.tab=0&g0.range_input=1h&g1.expr=…`).
 */
import type { Raw } from "../../app/search";
import { secondsOf, type TimeSearch, timeSearch, usualRanges, written } from "../../app/timeRange";
import { type ExploreSearch, exploreSearch } from "./search";

export function ofPrometheus(raw: Raw): ExploreSearch {
  const panels = Object.keys(raw)
    .flatMap((key) => /^g(\d{1,3})\.expr$/.exec(key)?.[1] ?? [])
    .sort((a, b) => Number(a) - Number(b));
  const field = (name: string) => {
    const value = raw[`g${panels[0]}.${name}`];
    return typeof value === "string" && value !== "" ? value : undefined;
  };
  const end = field("end_input") ?? field("moment_input");
  const range = field("range_input");
  // Alert links always ask for the table and have no time, but their graph is more useful. A user's own choice is kept.
  const chosen = field("tab") === "table" || (field("tab") === "1" && (range ?? end) !== undefined);
  return exploreSearch({
    ...spanOf(range ?? usualRanges[0], end),
    e: panels.map((panel) => raw[`g${panel}.expr`]),
    view: chosen ? "table" : undefined,
  });
}

function spanOf(range: string, end: string | undefined): TimeSearch {
  const length = secondsOf(range);
  if (length === undefined) return {};
  // `2026-11-22 13:00:00`, in UTC.
  const to = Date.parse(`${end?.replace(" ", "T")}Z`) / 1000;
  if (!Number.isNaN(to)) return timeSearch({ from: written(to - length), to: written(to) });
  const usual = usualRanges.find((each) => secondsOf(each) === length);
  return timeSearch({ from: `now-${usual ?? `${length}s`}` });
}

/** A dashboard's URL parameters: its time range, and its variables in Grafana's format. */
import { longs, type Raw, text } from "../../app/search";
import { type TimeSearch, timeSearch, usualRanges } from "../../app/timeRange";

export interface DashboardSearch extends TimeSearch {
  region?: string | undefined;
  edit?: true | undefined;
  /** Expressions that become panels. */
  add?: string[] | undefined;
  [variable: `var-${string}`]: string[] | undefined;
}

/** Limits the values to what fits into a URL. */
const MOST_VALUES = 200;
const MOST_ADDED = 12;
const usual = `now-${usualRanges[0]}`;

export function dashboardSearch(raw: Raw): DashboardSearch {
  const variables = Object.entries(raw).filter(([key]) => key.startsWith("var-"));
  const { from, to } = timeSearch(raw);
  return {
    ...Object.fromEntries(variables.map(([key, value]) => [key, longs(value, MOST_VALUES)])),
    // Without a range the dashboard's own applies, so the default must stay explicit.
    from: from ?? (raw.from === usual ? usual : undefined),
    to,
    region: text(raw.region),
    edit: raw.edit === "true" || raw.edit === true ? true : undefined,
    add: longs(raw.add, MOST_ADDED),
  };
}

/** The values of one variable, each once. */
export function pickedOf(search: DashboardSearch, name: string): string[] | undefined {
  const values = search[`var-${name}`];
  return values && [...new Set(values)];
}

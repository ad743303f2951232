/** Explore's URL parameters. */
import { longs, oneOf, type Raw, text } from "../../app/search";
import { type TimeSearch, timeSearch } from "../../app/timeRange";

export interface ExploreSearch extends TimeSearch {
  /** One expression per query. */
  e?: string[] | undefined;
  /** The values of one instant, in place of a graph. */
  view?: "table" | undefined;
  region?: string | undefined;
}

/** The limit of queries on a page. */
export const MOST_QUERIES = 12;

export function exploreSearch(raw: Raw): ExploreSearch {
  return {
    ...timeSearch(raw),
    e: longs(raw.e, MOST_QUERIES),
    view: oneOf(["table"] as const, raw.view),
    region: text(raw.region),
  };
}

/** The address of the report. */
import { createRoute } from "@tanstack/react-router";
import { root } from "./root";
import { screen } from "./screen";
import * as search from "./search";

interface ReportSearch {
  /** Days, as `2026-01-31`. */
  first?: string | undefined;
  last?: string | undefined;
  by?: string | undefined;
}

const report = createRoute({
  getParentRoute: () => root,
  path: "/report",
  validateSearch: (raw: search.Raw): ReportSearch => ({
    first: search.text(raw.first),
    last: search.text(raw.last),
    by: search.text(raw.by),
  }),
  component: screen(() => import("../screens/report/Report"), "Report", "projects", "report"),
});

export const reportRoutes = [report] as const;

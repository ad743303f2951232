/** The address of the manual. A full load of it is answered with the portal, too. */
import { createRoute } from "@tanstack/react-router";
import type { Topic } from "../screens/help/topics";
import { root } from "./root";
import { screen } from "./screen";
import * as search from "./search";

interface HelpSearch {
  page?: Topic | undefined;
  /** What is searched for in all pages. */
  q?: string | undefined;
}

const help = createRoute({
  getParentRoute: () => root,
  path: "/help",
  validateSearch: (raw: search.Raw): HelpSearch => ({
    // Not checked against the topics, which would add their list to the first page. An unknown one shows the index.
    page: search.text(raw.page) as Topic | undefined,
    q: search.text(raw.q),
  }),
  component: screen(() => import("../screens/help/Help"), "Help", "help"),
});

export const helpRoutes = [help] as const;

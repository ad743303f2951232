/** The root route: the shell around every screen, and the scope in the search parameters. */
import { createRootRoute, retainSearchParams } from "@tanstack/react-router";
import { type Scope, scopeKeys } from "../api/queries";
import { Shell } from "../shell/Shell";
import { Missing } from "./Missing";
import * as search from "./search";

interface RootSearch extends Scope {
  /** Wall mode, for an unattended screen: large, and without navigation. */
  wall?: true | undefined;
}

const isOn = (value: unknown) => value !== undefined && value !== "false" && value !== false;

export const root = createRootRoute({
  component: Shell,
  notFoundComponent: Missing,
  validateSearch: (raw: search.Raw): RootSearch => ({
    ...search.scope(raw),
    wall: isOn(raw.wall) ? true : undefined,
  }),
  search: { middlewares: [retainSearchParams([...scopeKeys])] },
});

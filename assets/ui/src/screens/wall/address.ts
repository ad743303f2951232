/** The address of a screen. */
import { parse, type Raw, stringify } from "../../app/search";

/** Parameters for interactive use, which a wall link omits. */
const own = ["wall", "edit", "add"];

/**
 * The page's state goes into the query string, as in the portal. The token goes into the fragment, which stays in the
 * browser, so no server, proxy or log sees it.
 */
export function wallAddress(portal: string, token: string, search: string, language: string): string {
  const chosen: Raw = { ...parse(search), language };
  for (const key of own) delete chosen[key];
  return `${portal.replace(/\/$/, "")}/wall${stringify(chosen)}#${token}`;
}

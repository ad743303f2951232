/** What the server wrote into `index.html` for this request. */
import type { Session } from "../api/types";

export interface Boot {
  version: string;
  site: string;
  /** What the product is called here, and whether it has a logo of its own. */
  brand: { name: string; logo: boolean };
  session: Session | null;
  /** Other ways to sign in, and whom to ask for a role. */
  signIn: { contact: string; oidc: { title: string } | null };
  /** Characters that a password must have. */
  passwordLeast: number;
  /** The default scrape interval in seconds. */
  scrapeSeconds: number;
  /** Whether Grafana runs beside the portal. */
  grafana: boolean;
  nonce: string;
  /** Path prefix of the portal, without a slash at its end: `` or `/wk`. */
  prefix: string;
  /** The address that was loaded, before the router rewrote it. */
  loaded: string;
  /** The page is a screen on a wall, opened by its link. */
  isWall: boolean;
}

/** A request that reaches the node directly, bypassing the reverse proxy, has no prefix. */
function below(prefix: string): void {
  const { pathname, search, hash } = window.location;
  if (pathname !== prefix && !pathname.startsWith(`${prefix}/`)) {
    window.history.replaceState(null, "", prefix + pathname + search + hash);
  }
}

function read(): Boot {
  const text = document.getElementById("wk-boot")?.textContent ?? "{}";
  const meta = document.querySelector<HTMLMetaElement>('meta[name="wk-nonce"]');
  const sent = JSON.parse(text) as Partial<Boot> & {
    sign_in?: Boot["signIn"];
    password_least?: number;
    scrape_ms?: number | null;
  };
  const prefix = new URL(document.baseURI).pathname.replace(/\/$/, "");
  below(prefix);
  return {
    version: sent.version ?? "",
    site: sent.site ?? "",
    brand: sent.brand ?? { name: "Watchkeep", logo: false },
    session: sent.session ?? null,
    signIn: sent.sign_in ?? { contact: "", oidc: null },
    // The server validates it in any case.
    passwordLeast: sent.password_least ?? 0,
    scrapeSeconds: Math.max(1, Math.round((sent.scrape_ms ?? 15_000) / 1000)),
    grafana: sent.grafana ?? false,
    nonce: meta?.content ?? "",
    prefix,
    loaded: window.location.href,
    isWall: window.location.pathname.replace(/\/$/, "") === `${prefix}/wall`,
  };
}

export const boot: Boot = read();

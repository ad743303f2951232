/**
 * Opens every page, menu and dialog that the portal offers to an account, and collects the refusals and errors.
 * Writes are held back in the browser, so the cluster stays as it is; the dry runs before them are sent.
 */
import type { APIRequestContext, Browser, Page, Request } from "@playwright/test";
import { expect, LONG, watch } from "./portal";

export interface Account {
  role: string;
  isConfined: boolean;
}

/** The default run has the accounts that are offered the most in relation to their rights. */
export function eachAccount(defaultRoles: string[]) {
  const accounts = ["viewer", "developer", "operator"].flatMap((role) => [true, false].map((isConfined) => ({ role, isConfined })));
  return [...accounts, { role: "admin", isConfined: false }].map((account) => ({
    account,
    title: `${account.isConfined ? "a confined" : "an unconfined"} ${account.role}`,
    details: account.isConfined && defaultRoles.includes(account.role) ? {} : LONG,
  }));
}

/** A dialog, and a dialog or review within it. */
const MAX_PRESSES = 2;

interface Router {
  history: { push(path: string): void };
  state: { status: string };
  matchRoutes(path: string, search: object): { routeId: string; params: Record<string, string> }[];
}
type PortalWindow = typeof window & { __TSR_ROUTER__: Router };

function holdWrites() {
  const send = window.fetch;
  const reads = /dry_run=true|\/prometheus\/|\/(preview|explain|why|plan|rules\/\w+)(\?|$)/;
  window.fetch = (url, init) => ((init?.method ?? "GET") === "GET" || reads.test(String(url)) ? send(url, init) : new Promise(() => {}));
}

/** Runs in the page: what its top layer offers. Presses the button named `press`. */
function inspect(press: string | undefined) {
  const visible = (root: ParentNode, selector: string) => [...root.querySelectorAll<HTMLElement>(selector)].filter((it) => it.checkVisibility());
  const layers = [...visible(document, "[role=dialog]"), ...visible(document, "[role=menu]")];
  const top = layers.at(-1);
  const buttons = new Map<string, HTMLElement>();
  for (const button of visible(top ?? document, `${top ? "" : "main "}button:enabled:not([aria-pressed])`)) {
    const name = (button.ariaLabel ?? button.innerText).split("\n")[0]?.replace(/\d+/g, "").trim() ?? "";
    const isRepeated = button.closest("tbody tr")?.matches(":nth-child(n+3)") || button.closest("figure, thead");
    if (name && !isRepeated && !buttons.has(name) && !/^(Close|Cancel|Copy|Print|Download|Export)/.test(name)) buttons.set(name, button);
  }
  const router = (window as PortalWindow).__TSR_ROUTER__;
  // Addresses that differ only in the name of an object, or in a filter, show the same page.
  const place = (url: URL) => {
    const match = router.matchRoutes(url.pathname, {}).at(-1);
    const variant = [match?.params.kind, match?.params.pack, url.searchParams.get("tab")];
    return { path: url.pathname + url.search, shape: [match?.routeId, ...variant].join(" ") };
  };
  const isPage = (url: URL) => url.origin === location.origin && !/^\/(api|help|prometheus|alertmanager|grafana)\/|\.txt$/.test(url.pathname);
  const links = visible(top ?? document, "a[href]:not([target], [download])").map((it) => new URL((it as HTMLAnchorElement).href));
  const view = {
    here: place(new URL(location.href)),
    nLayers: layers.length,
    links: links.filter(isPage).map(place),
    buttons: [...buttons.keys()],
    refusal: /Your role does not allow this|Page not found/.exec(document.body.textContent ?? "")?.[0],
  };
  if (press !== undefined) buttons.get(press)?.click();
  return view;
}
type View = ReturnType<typeof inspect>;

class Crawler {
  readonly problems = new Map<string, string>();
  /** By shape. */
  readonly pages = new Map([["account", "/account"]]);
  readonly pressed = new Set<string>();
  private readonly requests = new Set<Request>();
  private trail = "";
  private readonly page: Page;

  constructor(page: Page, origin: string) {
    this.page = page;
    watch(page, origin, (problem) => {
      // Forms are submitted as they open, so their content may be invalid, and an old change may conflict with later ones.
      if (!/status of (409|412|422)/.test(problem)) this.report(problem);
    });
    page.on("request", (it) => it.resourceType() === "eventsource" || /\/events(\?|$)|follow=/.test(it.url()) || this.requests.add(it));
    page.on("requestfinished", (it) => this.requests.delete(it));
    page.on("requestfailed", (it) => this.requests.delete(it));
  }

  async run() {
    await this.page.addInitScript(holdWrites);
    await this.page.goto("/");
    await expect(this.page.getByRole("heading", { level: 1 })).toBeVisible();
    for (const path of this.pages.values()) await this.explore(path, [], await this.open(path, []));
  }

  private report(problem: string) {
    if (!this.problems.has(problem)) this.problems.set(problem, this.trail);
  }

  private async settle(): Promise<View> {
    const isDrawn = () =>
      this.page.evaluate(async () => {
        for (let n = 0; n < 2; n++) await new Promise(requestAnimationFrame);
        const placeholders = [...document.querySelectorAll("[role=status][aria-label]")];
        return (window as PortalWindow).__TSR_ROUTER__.state.status === "idle" && !placeholders.some((it) => it.checkVisibility());
      });
    const isSettled = async () => this.requests.size === 0 && (await isDrawn()) && this.requests.size === 0;
    await expect.poll(isSettled, { message: this.trail, intervals: [10] }).toBe(true);
    return this.page.evaluate(inspect, undefined);
  }

  private async press(name: string) {
    await this.page.evaluate(inspect, name);
    return this.settle();
  }

  private async open(path: string, presses: string[]) {
    this.trail = [path, ...presses].join(" > ");
    const go = async (to: string) => {
      await this.page.evaluate((to) => (window as PortalWindow).__TSR_ROUTER__.history.push(to), to);
      return this.settle();
    };
    // Leaving closes every dialog, unless a form asks whether to discard its input.
    if ((await go("/elsewhere")).here.path !== "/elsewhere") {
      this.page.once("dialog", (it) => void it.accept().catch(() => {}));
      await this.page.goto("/elsewhere");
      await expect(this.page.getByRole("heading", { level: 1 })).toBeVisible();
      this.requests.clear();
    }
    let view = await go(path);
    for (const name of presses) view = await this.press(name);
    return view;
  }

  private record({ refusal, links, here }: View) {
    if (refusal) this.report(`${refusal}: ${here.shape}`);
    for (const { shape, path } of [here, ...links]) if (!this.pages.has(shape)) this.pages.set(shape, path);
  }

  private async explore(path: string, presses: string[], start: View) {
    this.record(start);
    if (presses.length === MAX_PRESSES) return;
    let view = start;
    for (const name of start.buttons) {
      // What "Edit" does depends on where it is; "Add channel" is the same everywhere.
      const key = name.includes(" ") ? name : [start.here.shape, ...presses, name].join(" > ");
      if (this.pressed.has(key)) continue;
      this.pressed.add(key);
      const isAtStart = view.nLayers === start.nLayers && view.here.path === start.here.path && view.buttons.includes(name);
      if (!isAtStart) await this.open(path, presses);
      this.trail = [path, ...presses, name].join(" > ");
      view = await this.press(name);
      if (view.nLayers > start.nLayers && view.here.path === start.here.path) await this.explore(path, [...presses, name], view);
      else this.record(view);
    }
  }
}

/** Makes the account, crawls as it, and removes it. */
export async function expectNoRefusal(browser: Browser, api: APIRequestContext, url: string, { role, isConfined }: Account, project: string) {
  const [user, origin] = [`crawl-${role}`, new URL(url).origin];
  const spec = { role, scope: isConfined ? [`project="${project}"`] : [] };
  await expect(await api.put(`/api/v1/users/${user}`, { data: { spec } })).toBeOK();
  const context = await browser.newContext({ baseURL: url, storageState: { cookies: [], origins: [] } });
  try {
    const { password } = await (await api.post(`/api/v1/users/${user}/password`, { data: {} })).json();
    const headers = { "X-WK-Request": "1", Origin: origin };
    await expect(await context.request.post("/api/v1/session", { data: { user, password }, headers })).toBeOK();
    const crawler = new Crawler(await context.newPage(), origin);
    await crawler.run();
    console.log(`${user}: ${crawler.pages.size} pages, ${crawler.pressed.size} buttons`);
    expect([...crawler.problems].map(([problem, trail]) => `${trail}: ${problem}`)).toEqual([]);
    expect(crawler.pages.size).toBeGreaterThan(12);
  } finally {
    await context.close();
    await api.delete(`/api/v1/users/${user}`);
  }
}

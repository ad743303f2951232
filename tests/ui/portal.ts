/**
 * The portal under test: a running demo (`WATCHKEEP_READY_FILE`, as `watchkeep demo --ready-file`
 * writes it) or any node (`WATCHKEEP_URL`, `WATCHKEEP_USER`, `WATCHKEEP_PASSWORD`).
 *
 * Every page watches itself: a console error, an uncaught exception, a violated content security
 * policy or a request to another origin fails the test that caused it.
 */
import { readFileSync } from "node:fs";
import { type APIRequestContext, test as base, expect, type Locator, type Page } from "@playwright/test";
import type axe from "axe-core";

export { expect };

/** Marks a test that is too slow for every commit: only `scripts/ui-test --long` runs it. */
export const LONG = { tag: "@long" };

export interface Place {
  url: string;
  user: string;
  password: string;
  /** Where the demo shows what was delivered. */
  inbox?: string;
}

export function readyFile(): string | undefined {
  return process.env.WATCHKEEP_READY_FILE;
}

/** An address of the demo, by its last number: 11 and 12 are the sample hosts. */
export function hostAt({ url }: Place, last: number): string {
  return new URL(url).hostname.replace(/\d+$/, String(last));
}

function place(): Place {
  const { WATCHKEEP_URL, WATCHKEEP_USER, WATCHKEEP_PASSWORD } = process.env;
  const file = readyFile();
  if (file) {
    const ready = JSON.parse(readFileSync(file, "utf8"));
    return { url: ready.nodes[0].url, ...ready.admin, inbox: ready.inbox };
  }
  if (WATCHKEEP_URL && WATCHKEEP_USER && WATCHKEEP_PASSWORD) {
    return { url: WATCHKEEP_URL, user: WATCHKEEP_USER, password: WATCHKEEP_PASSWORD };
  }
  throw new Error("set WATCHKEEP_READY_FILE, or WATCHKEEP_URL, WATCHKEEP_USER and WATCHKEEP_PASSWORD");
}

interface Own {
  /** Errors that this test causes on purpose; the watch lets them pass. */
  tolerated: RegExp[];
  /** The API, signed in as the page is. */
  api: APIRequestContext;
}

interface Shared {
  place: Place;
  /** A file with the cookies of a signed-in administrator. */
  signedIn: string;
}

export const test = base.extend<Own, Shared>({
  place: [async ({}, use) => use(place()), { scope: "worker" }],

  signedIn: [
    async ({ playwright, place }, use, worker) => {
      const file = worker.project.outputDir + `/session-${worker.workerIndex}.json`;
      const context = await playwright.request.newContext({ baseURL: place.url });
      const answer = await context.post("/api/v1/session", {
        data: { user: place.user, password: place.password },
        headers: { "X-WK-Request": "1", Origin: new URL(place.url).origin },
      });
      expect(answer.status(), await answer.text()).toBe(201);
      if (readyFile()) await hurry(context, new URL(place.url).origin);
      await context.storageState({ path: file });
      await context.dispose();
      await use(file);
    },
    { scope: "worker" },
  ],

  baseURL: async ({ place }, use) => use(place.url),
  storageState: async ({ signedIn }, use) => use(signedIn),
  tolerated: async ({}, use) => use([]),

  page: async ({ page, place, tolerated }, use) => {
    const problems: string[] = [];
    watch(page, new URL(place.url).origin, (problem) => problems.push(problem));
    await use(page);
    const left = problems.filter((problem) => !tolerated.some((pattern) => pattern.test(problem)));
    expect(left, "console errors, exceptions, policy violations, foreign requests").toEqual([]);
  },

  api: async ({ playwright, place, signedIn }, use) => {
    const context = await playwright.request.newContext({
      baseURL: place.url,
      storageState: signedIn,
      extraHTTPHeaders: { "X-WK-Request": "1", Origin: new URL(place.url).origin },
    });
    await use(context);
    await context.dispose();
  },
});

/**
 * Runs `remove` after each test of the file. The page is closed first: it would request what was just deleted, and
 * the 404 in its console would fail the test.
 */
export function cleanUp(remove: (api: APIRequestContext) => Promise<void>) {
  test.afterEach(async ({ page, api }) => {
    await page.close();
    await remove(api);
  });
}

/** Shortens the demo's intervals, so that tests wait less for scrapes, alerts and notifications. */
async function hurry(api: APIRequestContext, origin: string) {
  const path = "/api/v1/settings/default";
  const { spec } = await (await api.get(path)).json();
  const quick = {
    prometheus: { ...spec.prometheus, scrape_interval: "3s", scrape_timeout: "3s", evaluation_interval: "2s" },
    alertmanager: { ...spec.alertmanager, group_wait: "1s", group_interval: "7s" },
  };
  const headers = { "X-WK-Request": "1", Origin: origin };
  const answer = await api.put(path, { data: { spec: { ...spec, ...quick } }, headers });
  expect(answer.ok(), await answer.text()).toBe(true);
}

export function watch(page: Page, origin: string, report: (problem: string) => void) {
  page.on("console", (message) => {
    if (message.type() === "error") report(`console: ${message.text()} (${message.location().url})`);
  });
  page.on("pageerror", (error) => report(`exception: ${error.message}`));
  page.on("request", (request) => {
    const url = request.url();
    if (!url.startsWith(`${origin}/`) && !url.startsWith("data:")) report(`foreign request: ${url}`);
  });
}

const AXE = readFileSync("node_modules/axe-core/axe.min.js", "utf8");
const AXE_OPTIONS: axe.RunOptions = {
  runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"],
  // Describing the elements that pass takes longer than checking them.
  resultTypes: ["violations"],
};

/** `page.goto` returns before the portal has drawn anything, and a dialog that fades in has little contrast. */
async function drawn(page: Page) {
  await page.waitForFunction(() => {
    const ends = (animation: Animation) => animation.effect?.getComputedTiming().endTime !== Infinity;
    const moving = document.getAnimations().filter((each) => each.playState === "running" && ends(each));
    const isPortal = document.getElementById("wk-boot") !== null;
    return (!isPortal || document.querySelector("h1") !== null) && moving.length === 0;
  });
}

/** No placeholder is left, also none in its first moments, when it takes its room but is not shown yet. */
export async function expectLoaded(page: Page) {
  const placeholders = page.locator("[role=status][aria-label]");
  const left = () => placeholders.evaluateAll((all) => all.filter((each) => each.checkVisibility()).length);
  await expect.poll(left, { message: "placeholders", intervals: [100] }).toBe(0);
}

/**
 * Fails with the rule, the element and the reason of everything that axe finds. Contrast and the size of targets
 * take twice as long as all other rules together: the default run checks them only where `withLayout` is set.
 */
export async function expectAccessible(page: Page, { withLayout = Boolean(process.env.WATCHKEEP_TEST_LONG) } = {}) {
  await drawn(page);
  // Once for each document: loading axe costs more than most of its runs.
  if (await page.evaluate(() => !("axe" in window))) await page.evaluate(`${AXE};undefined`);
  const rules = { "color-contrast": { enabled: withLayout }, "target-size": { enabled: withLayout } };
  const found = await page.evaluate(async (options) => {
    const { violations } = await (window as unknown as { axe: typeof axe }).axe.run(document, options);
    return violations.map((rule) => ({
      rule: rule.id,
      nodes: rule.nodes.map((node) => `${node.target.join(" ")}: ${node.failureSummary}`),
    }));
  }, { ...AXE_OPTIONS, rules });
  expect(found).toEqual([]);
}

/** The page itself never scrolls sideways; wide tables do so within their own region. */
export async function expectNoSidewaysScroll(page: Page) {
  await drawn(page);
  const [content, window] = await page.evaluate(() => [
    document.documentElement.scrollWidth,
    document.documentElement.clientWidth,
  ]);
  expect(content).toBeLessThanOrEqual(window ?? 0);
}

/**
 * Runs `submit` and waits until the change is written, pressing *Apply* if a review appears. Whether one does
 * depends on who the demo notifies; the tests of that rule do not use this.
 */
export async function saveBy(page: Page, submit: () => Promise<void>, press = (button: Locator) => button.click()) {
  const toasts = () => page.locator("[id^=undo-]").evaluateAll((all) => all.map(({ id }) => id));
  const before = await toasts();
  const isWritten = async () => (await toasts()).some((id) => !before.includes(id));
  const apply = page.getByRole("dialog").getByRole("button", { name: "Apply", exact: true });
  await submit();
  await expect.poll(async () => (await isWritten()) || (await apply.isVisible()), { intervals: [100] }).toBe(true);
  if (await isWritten()) return;
  await expect(apply).toBeFocused();
  await expectAccessible(page);
  await press(apply);
  await expect.poll(isWritten, { intervals: [100] }).toBe(true);
}

/** Saves the form that lies on top. */
export function save(page: Page) {
  return saveBy(page, () => page.getByRole("button", { name: "Save", exact: true }).last().click());
}

/** The entry of a section in the left bar. */
export function entry(page: Page, name: string) {
  return page.getByRole("navigation", { name: "Main navigation" }).getByRole("link", { name });
}

/** A screenshot for people to look at, unless WATCHKEEP_PICTURES is `none`; nothing is compared. */
export async function picture(page: Page, name: string) {
  if (process.env.WATCHKEEP_PICTURES === "none") return;
  await page.screenshot({ path: `../../tests/ui/results/${name}.png`, animations: "disabled" });
}

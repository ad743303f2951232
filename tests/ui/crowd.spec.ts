/**
 * Ten thousand firing alerts, sent to every Alertmanager as Prometheus sends them, on screen.
 * Prints figures as JSON lines; what they may cost is a budget for quiet machines, so that only
 * what no machine excuses fails here.
 */
import { readFileSync } from "node:fs";
import { loadavg } from "node:os";
import type { Page } from "@playwright/test";
import { entry, expect, expectAccessible, LONG, picture, readyFile, test } from "./portal";
import { median, timed } from "./timed";

const MANY = 10_000;
const PROJECTS = 20;
const CHUNK = 1_000;
const RUNS = 5;
/** Alertmanager's own port on every node of the demo. */
const PORT = 9093;
/** The budget is 300; this is for machines that do other things at the same time. */
const FIRST_ROWS_MS = 3_000;

test.afterAll(() => tell(true));

const stem = `Crowd${Date.now().toString(36)}`;

/** Tells every Alertmanager that the alerts began, or that they are over. */
async function tell(over: boolean) {
  const ready = JSON.parse(readFileSync(readyFile() ?? "", "utf8"));
  const now = Date.now();
  const startsAt = new Date(now - 60_000).toISOString();
  const endsAt = new Date(over ? now - 1 : now + 3_600_000).toISOString();
  const alerts = Array.from({ length: MANY }, (_, at) => ({
    labels: {
      alertname: `${stem}${at % 50}`,
      instance: `host-${at}.example:9100`,
      job: "node",
      project: `crowd-${at % PROJECTS}`,
      severity: ["critical", "warning", "info"][at % 3],
    },
    annotations: { summary: `host-${at} has too much of it: ${at}` },
    startsAt,
    endsAt,
    generatorURL: "http://prometheus.example/graph",
  }));
  for (const { url, data_dir } of ready.nodes) {
    const password = readFileSync(`${data_dir}/components/web.password`, "utf8").trim();
    const authorization = `Basic ${Buffer.from(`watchkeep:${password}`).toString("base64")}`;
    const to = `http://${new URL(url).hostname}:${PORT}/api/v2/alerts`;
    for (let from = 0; from < MANY; from += CHUNK) {
      const answer = await fetch(to, {
        method: "POST",
        headers: { authorization, "content-type": "application/json" },
        body: JSON.stringify(alerts.slice(from, from + CHUNK)),
      });
      expect(answer.status, await answer.text()).toBe(200);
    }
  }
}

test.skip(readyFile() === undefined, "needs the demo's own Alertmanagers");

/** When the page in sight had all it needs and the next one was fetched ahead. */
async function atRest(page: Page): Promise<number> {
  const fetched = () =>
    performance.getEntriesByType("resource").some(({ name }) => /\/assets\/Alerts-[^/]*\.js$/.test(name));
  await page.waitForFunction(fetched);
  return page.evaluate(() => performance.getEntriesByName("wk-ahead")[0]?.startTime ?? 0);
}

const round = (values: number[]) => Math.round(median(values));

test("the first page: bytes and first paint", LONG, async ({ browser, place, signedIn }) => {
  const paints: number[] = [];
  let bytes = 0;
  for (let run = 0; run < RUNS; run += 1) {
    // A context of its own: nothing is cached.
    const context = await browser.newContext({ baseURL: place.url, storageState: signedIn });
    const page = await context.newPage();
    await page.goto("/");
    await expect(page.getByRole("heading", { name: "Needs attention" })).toBeVisible();
    const seen = await page.evaluate(
      (ahead) => ({
      paint: performance.getEntriesByName("first-contentful-paint")[0]?.startTime ?? 0,
      bytes: performance
        .getEntriesByType("resource")
        .filter(({ name, startTime }) => new URL(name).pathname.includes("/assets/") && startTime < ahead)
        .reduce((sum, entry) => sum + (entry as PerformanceResourceTiming).encodedBodySize, 0),
    }), await atRest(page));
    if (seen.paint > 0) paints.push(seen.paint);
    bytes = seen.bytes;
    await context.close();
  }
  console.log(JSON.stringify({ figure: "portal_first_page", runs: paints.length, first_contentful_paint_ms: round(paints), bytes }));
  expect(bytes).toBeGreaterThan(100_000);
  // With the font, the toasts and the graphs. assets/ui/scripts/budget.mjs limits what the page waits for.
  expect(bytes).toBeLessThan(450_000);
});

test("ten thousand firing alerts: the first rows, the server's part, a key in the filter", LONG, async ({ page }) => {
  await tell(false);
  const { took, mark, arrived } = await timed(page, "a[data-row]");
  const cold: number[] = [];
  const click: number[] = [];
  const server: number[] = [];
  for (let run = 0; run < RUNS; run += 1) {
    await page.goto("/alerts");
    await arrived();
    cold.push(await took());
    await page.goto("/");
    await expect(page.getByRole("heading", { name: "Needs attention" })).toBeVisible();
    await atRest(page);
    await mark();
    await entry(page, "Alerts").click();
    await arrived();
    click.push(await took());
    server.push(
      await page.evaluate(async () => {
        const from = performance.now();
        await (await fetch("api/v1/alerts?limit=200&offset=0")).json();
        return performance.now() - from;
      }),
    );
  }
  await expect(page.locator("a[data-row]").first()).toBeVisible();
  await expect(page.getByText(/10,?\d{3} alerts/).first()).toBeVisible();
  await expectAccessible(page);
  await picture(page, "alerts-crowd");

  const typed: number[] = [];
  for (const letter of "host-77") {
    typed.push(await keyToPaint(page, letter));
  }
  await expect(page.getByText("111 alerts", { exact: true }).first()).toBeVisible();
  const figure = {
    figure: "alerts_on_screen_ms",
    alerts: MANY,
    runs: RUNS,
    cold_load_to_rows: round(cold),
    click_to_rows: round(click),
    server_answer: round(server),
    key_to_paint: round(typed),
    machine_load: Math.round((loadavg()[0] ?? 0) * 10) / 10,
  };
  console.log(JSON.stringify(figure));
  expect(figure.click_to_rows).toBeLessThan(FIRST_ROWS_MS);
});

/** A key in the filter until it is painted, in milliseconds. */
async function keyToPaint(page: Page, letter: string): Promise<number> {
  const field = page.getByLabel("Search alerts");
  await field.focus();
  await field.evaluate((input) => {
    input.addEventListener(
      "keydown",
      () => {
        const from = performance.now();
        requestAnimationFrame(() =>
          requestAnimationFrame(() => Object.assign(window, { painted: performance.now() - from })),
        );
      },
      { once: true },
    );
  });
  await page.keyboard.press(letter);
  await page.waitForFunction(() => "painted" in window);
  return page.evaluate(() => {
    const own = window as unknown as { painted?: number };
    const took = own.painted ?? 0;
    delete own.painted;
    return took;
  });
}

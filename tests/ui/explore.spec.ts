/** Asking Prometheus anything, and the links and pages that lead to a graph. */
import type { APIRequestContext, Page } from "@playwright/test";
import { lookAt } from "./looks";
import { entry, expect, expectAccessible, expectNoSidewaysScroll, LONG, picture, test } from "./portal";

const busy = encodeURIComponent('rate(node_cpu_seconds_total{mode!="idle"}[1m])');
lookAt([
  { name: "explore", path: `/explore?e=${busy}&e=up&from=now-15m`, en: "Explore", zh: "查询", isDefault: true },
  { name: "explore-table", path: `/explore?e=${busy}&view=table`, en: "Explore", zh: "查询" },
]);

const figure = (page: Page, name: string) => page.getByRole("figure", { name, exact: true });
const editor = (page: Page, name: string) => page.getByRole("textbox", { name, exact: true });
const asked = (page: Page) => new URL(page.url()).searchParams.getAll("e");

/** The machines of the demo have been scraped. */
async function scraped(api: APIRequestContext, query: string) {
  const look = async () => {
    const { data } = await (await api.get("/prometheus/api/v1/query", { params: { query } })).json();
    return data.result.length;
  };
  await expect.poll(look).toBeGreaterThan(0);
}

test("a query is completed, drawn, listed and kept, and the address says all of it", async ({ page, api, tolerated }) => {
  // One of the queries is none.
  tolerated.push(/status of 400/);
  await scraped(api, "rate(node_cpu_seconds_total[1m])");
  await page.goto("/");
  await entry(page, "Explore").click();
  await expect(page.getByRole("heading", { name: "Explore", level: 1 })).toBeVisible();
  await expectAccessible(page);

  await editor(page, "Query 1").click();
  await page.keyboard.type("node_load1");
  await expect(page.getByRole("option", { name: /^node_load15/ })).toBeVisible();
  await expectAccessible(page);
  await picture(page, "explore-completion");
  await page.keyboard.press("Escape");
  await page.keyboard.press("Enter");
  await expect(figure(page, "Query 1").getByRole("button", { name: /^sample-1 [\d.]+$/ }).first()).toBeVisible();
  expect(asked(page)).toEqual(["node_load1"]);

  await page.getByRole("button", { name: "Add a query" }).click();
  await editor(page, "Query 2").click();
  await page.keyboard.type("node_memory_MemTotal_bytes{{}");
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Run" }).nth(1).click();
  await expect(page.getByText(/parse error/).first()).toBeVisible();
  await editor(page, "Query 2").press("Control+a");
  await page.keyboard.type("node_memory_MemTotal_bytes");
  await page.keyboard.press("Escape");
  await page.keyboard.press("Enter");
  await expect(figure(page, "Query 2").getByRole("button", { name: /GiB$/ }).first()).toBeVisible();
  expect(asked(page)).toEqual(["node_load1", "node_memory_MemTotal_bytes"]);
  await picture(page, "explore-two");

  await page.getByRole("radiogroup", { name: "Show as" }).getByText("Table").click();
  await expect(page).toHaveURL(/view=table/);
  const bytes = page.getByRole("region", { name: "Query 2" }).getByRole("row", { name: /instance=.*\d{9,}.* GiB/ });
  await expect(bytes.first()).toBeVisible();
  await expectAccessible(page);
  await picture(page, "explore-table");

  await page.getByRole("button", { name: "Remove Query 1" }).click();
  await expect.poll(() => asked(page)).toEqual(["node_memory_MemTotal_bytes"]);
  await page.goBack();
  await expect(editor(page, "Query 1")).toHaveText("node_load1");
  await expect(editor(page, "Query 2")).toHaveText("node_memory_MemTotal_bytes");

  await page.getByRole("button", { name: "Past queries" }).click();
  const past = page.getByRole("dialog", { name: "Past queries" });
  await expect(past.getByRole("button", { name: /^node_load1/ })).toHaveCount(1);
  await expectAccessible(page);
  await past.getByRole("button", { name: "Delete the list" }).click();
  await expect(past.getByText("No queries yet")).toBeVisible();
});

test("a metric is found by what it measures, drawn, and made a rule", LONG, async ({ page, api }) => {
  await scraped(api, "node_network_receive_bytes_total");
  await page.goto("/explore?project=web-shop");
  await page.getByRole("button", { name: "Metrics" }).click();
  const browser = page.getByRole("dialog", { name: "Metrics" });
  await browser.getByRole("textbox").fill("network receive_bytes");
  const metric = browser.getByRole("button", { name: /^node_network_receive_bytes_total counter, bytes/ });
  await expect(metric).toContainText("Network device statistic");
  await expectAccessible(page);
  await picture(page, "explore-metrics");
  await metric.click();
  await expect(figure(page, "Query 1").getByRole("button", { name: /B\/s$/ }).first()).toBeVisible();
  const expr = 'rate(node_network_receive_bytes_total{project="web-shop"}[5m])';
  expect(asked(page)).toEqual([expr]);

  await page.getByRole("link", { name: "Create a rule from this" }).click();
  await expect(page.getByRole("heading", { name: "New rule", level: 1 })).toBeVisible();
  await expect(page.getByRole("combobox", { name: "Metric" })).toHaveValue("node_network_receive_bytes_total");
  await expect(page.getByLabel("Only these series")).toHaveValue('project="web-shop"');
});

test("a link shows the same later, and a span that was drawn is in it", LONG, async ({ page }) => {
  await page.goto("/explore?e=up&from=now-15m");
  await figure(page, "Query 1").getByRole("img").focus();
  await page.keyboard.press("+");
  await expect(page).toHaveURL(/from=20\d\d-.*Z&to=20\d\d-.*Z/);
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.goto("/explore?e=up&from=now-15m");
  await page.getByRole("button", { name: "Copy a link to what is shown" }).click();
  await expect(page.getByRole("button", { name: "Copied" })).toBeVisible();
  const link = new URL(await page.evaluate(() => navigator.clipboard.readText()));
  const [from, to] = ["from", "to"].map((key) => Date.parse(link.searchParams.get(key) ?? ""));
  expect((to ?? 0) - (from ?? 0)).toBe(900_000);
  expect(link.searchParams.getAll("e")).toEqual(["up"]);
});

test("an alert and a rule draw what they watch, with the threshold, and lead on", LONG, async ({ page, api }) => {
  const look = async () => (await (await api.get("/api/v1/alerts?state=firing&q=DemoHostIsUp")).json()).items[0];
  await expect.poll(look).toBeDefined();
  await page.goto(`/alerts/${(await look()).fingerprint}`);
  const watched = figure(page, "Measured value");
  await expect(watched.getByRole("button", { name: /^sample-1 job=node 1$/ })).toBeVisible();
  // The canvas has them; who does not see it is told.
  await expect(watched.getByRole("img", { name: /Threshold: 1\. Firing: [^.]*\d\d:\d\d/ })).toBeVisible();
  await watched.scrollIntoViewIfNeeded();
  await expectAccessible(page);
  await picture(page, "alert-graph");
  await expect(page.getByRole("dialog").getByRole("link", { name: "sample-1" })).toHaveAttribute("href", /\/monitors\//);
  await page.getByRole("link", { name: "Open the rule" }).click();
  await expect(page.getByRole("heading", { name: "DemoHostIsUp", level: 1 })).toBeVisible();
  await expect(page.getByRole("figure")).toBeVisible();
  await page.getByRole("link", { name: "Open in Explore" }).click();
  await expect(figure(page, "Query 1")).toBeVisible();
  expect(asked(page)).toEqual(['up{job="node", project="web-shop"}']);
});

test("the overview names the busiest machines and the disks, and each leads to its graph", LONG, async ({ page, api }) => {
  await scraped(api, "rate(node_cpu_seconds_total[5m])");
  await page.goto("/");
  const card = (name: string) => page.getByRole("heading", { name, level: 2 }).locator("../..");
  await expect(card("Disks").getByRole("listitem").first()).toContainText(/\d %/);
  await picture(page, "home-machines");
  await card("Busiest machines").getByRole("link").first().click();
  await expect(figure(page, "Query 1").getByRole("button", { name: /^\S+ [\d.]+ %$/ })).toBeVisible();
});

test.describe("whoever is called", () => {
  test.use({ storageState: { cookies: [], origins: [] } });

  test("comes from an alert's link over signing in to its graph", LONG, async ({ page, place, api }) => {
    const look = async () => {
      const { items } = await (await api.get("/api/v1/alerts?state=firing")).json();
      return items.find((alert: { generator_url: string }) => alert.generator_url)?.generator_url;
    };
    await expect.poll(look).toBeTruthy();
    // As it stands in the mail; any node will do.
    const { pathname, search, searchParams } = new URL(await look());
    expect(pathname).toBe("/prometheus/graph");
    await page.goto(pathname + search);
    await page.getByLabel("User").fill(place.user);
    await page.getByRole("textbox", { name: "Password" }).fill(place.password);
    await page.keyboard.press("Enter");
    await expect(page).toHaveURL(/\/explore\?e=/);
    expect(asked(page)).toEqual([searchParams.get("g0.expr")]);
    await expect(figure(page, "Query 1").getByRole("img")).toBeVisible();
    await picture(page, "explore-from-alert");
  });
});

test.describe("on a phone, in the dark, in Chinese", () => {
  test.use({ colorScheme: "dark", viewport: { width: 360, height: 800 }, locale: "zh-CN" });

  test("the list of metrics fits", LONG, async ({ page, api }) => {
    await scraped(api, "node_load1");
    await page.goto("/explore");
    await page.getByRole("button", { name: "指标", exact: true }).click();
    const browser = page.getByRole("dialog", { name: "指标" });
    await browser.getByRole("textbox").fill("node_load");
    await expect(browser.getByRole("button", { name: /^node_load1 / })).toBeVisible();
    await expectNoSidewaysScroll(page);
    await expectAccessible(page);
    await picture(page, "explore-metrics-dark-zh-360");
  });
});

import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { APIRequestContext, Page } from "@playwright/test";
import { counting } from "./hand";
import { entry, expect, expectAccessible, expectNoSidewaysScroll, LONG, picture, test } from "./portal";

interface Seen {
  name: string;
  address: string;
  project: string;
  state: string;
}

/** A machine of the demo that node_exporter tells of. */
async function machine(api: APIRequestContext): Promise<Seen> {
  let found: Seen | undefined;
  const look = async () => {
    const { items } = await (await api.get("/api/v1/observed/targets?job=node&limit=200")).json();
    found = items.find((target: Seen) => target.state === "up" && target.name.startsWith("sample-host"));
    return found;
  };
  await expect.poll(look).toBeTruthy();
  return found as Seen;
}

const figure = (page: Page, name: string) => page.getByRole("figure", { name, exact: true });

test.describe("from sign-in", () => {
  test.use({ storageState: { cookies: [], origins: [] } });

  test("two clicks lead to the CPU graph of a machine", async ({ page, place, api }) => {
    const { address } = await machine(api);
    const counts = await counting(page);
    await page.goto("/");
    await page.getByLabel("User").fill(place.user);
    await page.getByRole("textbox", { name: "Password" }).fill(place.password);
    await page.keyboard.press("Enter");
    await expect(page.getByRole("heading", { name: "Overview", level: 1 })).toBeVisible();
    const before = (await counts()).pointer;
    await entry(page, "Monitors").click();
    await page.getByRole("link").and(page.getByTitle(address, { exact: true })).click();
    await expect(figure(page, "CPU usage").getByRole("button", { name: /^All cores [\d.]+ %$/ })).toBeVisible();
    expect((await counts()).pointer - before).toBe(2);
  });
});

test("where Grafana runs, a graph opens there with its queries and its time", LONG, async ({ page, api }) => {
  const { name, address } = await machine(api);
  const path = `/targets/${name}?from=now-15m`;
  const link = figure(page, "CPU usage").getByRole("link", { name: "Open in Grafana" });
  // Whether the demo has one or not: the page is told so.
  let runs = false;
  await page.route(`**${path}`, async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: (await response.text()).replace(/"grafana":\w+/, `"grafana":${runs}`) });
  });
  await page.goto(path);
  await expect(figure(page, "CPU usage")).toBeVisible();
  await expect(link).toHaveCount(0);

  runs = true;
  await page.goto(path);
  const there = new URL((await link.getAttribute("href")) ?? "", page.url());
  expect(there.pathname).toBe("/grafana/explore");
  const { queries, range } = JSON.parse(there.searchParams.get("panes") ?? "").watchkeep;
  expect(range).toEqual({ from: "now-15m", to: "now" });
  expect(queries[0].expr).toContain("node_cpu_seconds_total");
  expect(queries[0].expr).toContain(address);
  await expectAccessible(page);
  await picture(page, "graphs-with-grafana");
});

test("a machine shows what its exporter measured, in units, as graph, table and file", LONG, async ({ page, api }) => {
  const { name, address, project } = await machine(api);
  await page.goto(`/targets/${name}`);
  await page.getByRole("button", { name: /^Show \d+ more graphs$/ }).click();
  for (const title of ["CPU usage", "Memory", "Disk space used", "Network"]) {
    await expect(figure(page, title).getByRole("img")).toBeVisible();
    await expect(figure(page, title).getByRole("button", { name: /\d/ }).first()).toBeVisible();
  }
  const query = `node_memory_MemTotal_bytes{instance="${address}"}`;
  const { data } = await (await api.get("/prometheus/api/v1/query", { params: { query } })).json();
  const gibibytes = Number(data.result[0].value[1]) / 1024 ** 3;
  const total = await figure(page, "Memory").getByRole("button", { name: /^Total/ }).innerText();
  expect(Number(/([\d.]+) GiB/.exec(total)?.[1])).toBeCloseTo(gibibytes, gibibytes < 10 ? 0 : -1);

  // The pointer reads what is under it, and a line that was pressed away is not there.
  const cpu = figure(page, "CPU usage");
  const read = async () => {
    const plot = cpu.locator(".u-over");
    await plot.scrollIntoViewIfNeeded();
    const { width = 0 } = (await plot.boundingBox()) ?? {};
    await plot.hover({ position: { x: width - 2, y: 40 } });
    return cpu.locator(".wk-tip");
  };
  await expect(await read()).toHaveText(/All cores[\d.]+ %/);
  const line = cpu.getByRole("button", { name: /^All cores/ });
  await line.click();
  await expect(line).toHaveAttribute("aria-pressed", "false");
  await expect(await read()).toHaveText(/Busiest core[\d.]+ %/);
  await expect(await read()).not.toContainText("All cores");

  await figure(page, "Memory").getByRole("button", { name: "Show as table" }).click();
  await expect(figure(page, "Memory").getByRole("row", { name: /^Total .*GiB/ })).toBeVisible();
  const [file] = await Promise.all([
    page.waitForEvent("download"),
    figure(page, "Memory").getByRole("button", { name: /CSV/ }).click(),
  ]);
  expect(file.suggestedFilename()).toBe("Memory.csv");
  await expectAccessible(page);

  // The page of its project has a line for each machine.
  await page.goto(`/projects/${project}`);
  await expect(figure(page, "CPU usage").getByRole("button", { name: /^sample-\d [\d.]+ %$/ })).toBeVisible();
  await figure(page, "CPU usage").scrollIntoViewIfNeeded();
  await expectAccessible(page);
  await picture(page, "project-graphs");
});

test("the time is chosen by a press, a pull or a key, stands in the address, and Back goes back", LONG, async ({ page, api }) => {
  const { name } = await machine(api);
  await page.goto(`/targets/${name}?from=now-6h`);
  const cpu = figure(page, "CPU usage");
  await expect(cpu.getByRole("img")).toBeVisible();
  await page.getByRole("radiogroup", { name: "Time range" }).getByText("15 min").click();
  await expect(page).toHaveURL(/from=now-15m/);

  const plot = cpu.locator(".u-over");
  await plot.scrollIntoViewIfNeeded();
  const box = await plot.boundingBox();
  if (box === null) throw new Error("the graph has no place");
  // Up to the end, where even a demo that has just started has data.
  await page.mouse.move(box.x + box.width * 0.595, box.y + 40);
  await page.mouse.down();
  await page.mouse.move(box.x + box.width * 0.995, box.y + 60, { steps: 5 });
  await page.mouse.up();
  await expect(page).toHaveURL(/from=20\d\d-.*Z&to=20\d\d-.*Z/);
  const { searchParams } = new URL(page.url());
  const [from, to] = ["from", "to"].map((key) => Date.parse(searchParams.get(key) ?? ""));
  // Four tenths of fifteen minutes, give or take what a pointer can tell.
  expect(((to ?? 0) - (from ?? 0)) / 60_000).toBeCloseTo(6, 0);

  // Whoever gets the link sees the same.
  const shown = await page.getByRole("status").filter({ hasText: "–" }).innerText();
  const other = await page.context().newPage();
  await other.goto(page.url());
  await expect(other.getByRole("status").filter({ hasText: "–" })).toHaveText(shown);
  await other.close();

  await cpu.getByRole("img").focus();
  await page.keyboard.press("ArrowLeft");
  await expect(cpu.getByText(/: All cores [\d.]+ %, Busiest core/)).toBeAttached();
  await page.keyboard.press("-");
  await expect.poll(() => new URL(page.url()).searchParams.get("from")).not.toBe(searchParams.get("from"));
  await page.goBack();
  await page.goBack();
  await expect(page).toHaveURL(/from=now-15m$/);
});

test("a program without node_exporter shows what it has, and what would show the machine", LONG, async ({ page, api }) => {
  const { project } = await machine(api);
  let served = 0;
  const shop = createServer((_, answer) => {
    served += 1;
    answer.setHeader("Content-Type", "text/plain; version=0.0.4");
    answer.end(
      `# TYPE shop_requests_total counter\nshop_requests_total{code="200"} ${served * 50}\n` +
        `shop_requests_total{code="500"} ${served}\n# TYPE shop_queue_length gauge\nshop_queue_length 7\n`,
    );
  });
  // An address that people may watch: not the one of the cluster's own programs.
  await new Promise<void>((done) => shop.listen(0, "127.0.0.13", done));
  const name = `shop-${Date.now().toString(36)}`;
  const address = `127.0.0.13:${(shop.address() as AddressInfo).port}`;
  try {
    const spec = { job: "node", project, targets: [address] };
    const made = await api.put(`/api/v1/targets/${name}`, { data: { kind: "target", name, spec } });
    expect(made.ok(), await made.text()).toBe(true);
    await page.goto(`/targets/${name}`);
    const requests = figure(page, "shop_requests_total");
    await expect(requests.getByRole("button", { name: /^code=200 [\d.]+\/s$/ })).toBeVisible();
    await expect(figure(page, "shop_queue_length").getByRole("button", { name: "Value 7" })).toBeVisible();
    await expect(page.getByText(/come from node_exporter/)).toBeVisible();
    // It is new, so the usual hour would look empty; but that can still be chosen.
    await expect(page.getByRole("radio", { name: "15 min" })).toBeChecked();
    await page.getByRole("radiogroup", { name: "Time range" }).getByText("1 h", { exact: true }).click();
    await expect(page.getByRole("radio", { name: "1 h" })).toBeChecked();

    await page.getByRole("combobox", { name: "Any other metric" }).fill("scrape_samples_scr");
    await page.getByRole("option", { name: "scrape_samples_scraped" }).click();
    await expect(page).toHaveURL(/metric=scrape_samples_scraped/);
    await expect(figure(page, "scrape_samples_scraped").getByRole("button", { name: "Value 3" })).toBeVisible();
    await picture(page, "graphs-program");
  } finally {
    // It would request what is deleted below.
    await page.close();
    await api.delete(`/api/v1/targets/${name}`);
    shop.closeAllConnections();
    shop.close();
  }
});

for (const { colorScheme, locale, width, details } of [
  { colorScheme: "light", locale: "en-GB", width: 1280, details: LONG },
  { colorScheme: "dark", locale: "zh-CN", width: 1280, details: LONG },
  { colorScheme: "dark", locale: "en-GB", width: 360, details: {} },
  { colorScheme: "light", locale: "zh-CN", width: 360, details: LONG },
] as const) {
  test.describe(() => {
    test.use({ colorScheme, locale, viewport: { width, height: 900 } });
    test(`graphs are accessible and fit (${colorScheme}, ${locale}, ${width})`, details, async ({ page, api }) => {
      const { name } = await machine(api);
      await page.goto(`/targets/${name}?from=now-15m`);
      const first = page.getByRole("figure").first();
      await expect(first.getByRole("button", { name: /\d %$/ }).first()).toBeVisible();
      await first.scrollIntoViewIfNeeded();
      await expectNoSidewaysScroll(page);
      await expectAccessible(page, { withLayout: true });
      await picture(page, `graphs-${colorScheme}-${locale}-${width}`);
    });
  });
}

/** Dashboards: read, copied, changed, imported, on a wall. */
import type { APIRequestContext, Page } from "@playwright/test";
import { lookAt } from "./looks";
import { cleanUp, entry, expect, expectAccessible, expectNoSidewaysScroll, LONG, picture, test } from "./portal";

lookAt([
  { name: "dashboards", path: "/dashboards", en: "Dashboards", zh: "仪表盘" },
  { name: "dashboard-import", path: "/dashboards/add/import", en: "Dashboards", zh: "仪表盘", drawer: true, isDefault: true },
  { name: "dashboard", path: "/dashboards/built-in/machines?from=now-15m", en: "Machines", zh: "主机" },
]);

const panel = (page: Page, name: string) => page.getByRole("article", { name, exact: true });
const nameOf = (title: string) => title.toLowerCase().replaceAll(" ", "-");
const pathOf = (title: string) => `/api/v1/dashboards/${nameOf(title)}`;

const titles: string[] = [];
cleanUp(async (api) => {
  for (const title of titles.splice(0)) await api.delete(pathOf(title));
});

/** A title that no dashboard has; the one that gets it is deleted after the test. */
function own(stem: string): string {
  const title = `${stem} ${Date.now().toString(36)}`;
  titles.push(title);
  return title;
}

/** The machines that Prometheus knows, once it knows some. */
async function machines(api: APIRequestContext): Promise<number> {
  let count = 0;
  const look = async () => {
    const params = { query: "count(rate(node_cpu_seconds_total[1m])) and count(node_uname_info)" };
    const ready = await (await api.get("/prometheus/api/v1/query", { params })).json();
    if (ready.data.result.length === 0) return 0;
    const all = await (await api.get("/prometheus/api/v1/query?query=count(node_uname_info)")).json();
    count = Number(all.data.result[0]?.value[1] ?? 0);
    return count;
  };
  await expect.poll(look).toBeGreaterThan(0);
  return count;
}

test("the list leads to a dashboard with the numbers of the real Prometheus", async ({ page, api }) => {
  const count = await machines(api);
  await page.goto("/");
  await entry(page, "Dashboards").click();
  await expect(page.getByRole("heading", { name: "Dashboards", level: 1 })).toBeVisible();
  await page.getByRole("textbox", { name: "Search dashboards" }).fill("node_exporter");
  await expect(page).toHaveURL(/q=node_exporter/);
  await expect(page.getByRole("link", { name: "Prometheus", exact: true })).toHaveCount(0);
  await page.getByRole("link", { name: "Machines", exact: true }).click();
  await expect(page.getByRole("heading", { name: "Machines", level: 1 })).toBeVisible();
  await expect(panel(page, "Machines").getByText(String(count), { exact: true })).toBeVisible();
  await expect(panel(page, "CPU usage by machine").getByText(/^\d+ %$/).first()).toBeVisible();
  await page.getByRole("radiogroup", { name: "Time range" }).getByText("15 min").click();
  await expect(page).toHaveURL(/from=now-15m/);
  const cpu = panel(page, "CPU usage");
  await cpu.scrollIntoViewIfNeeded();
  await expect(cpu.getByRole("button", { name: /^sample-1 [\d.]+ %$/ })).toBeVisible();
  await expectAccessible(page);
  await picture(page, "dashboard-machines");

  // One of them: the address says which, and whoever opens it sees the same.
  await page.getByRole("combobox", { name: "Machine" }).click();
  await page.getByRole("option", { name: "sample-1" }).click();
  await expect(page).toHaveURL(/var-instance=127/);
  await page.reload();
  await expect(panel(page, "Machines").getByText("1", { exact: true })).toBeVisible();

  const row = page.getByRole("button", { name: /^Now( \d+ panels)?$/ });
  await row.click();
  await expect(panel(page, "Machines")).toHaveCount(0);
  await row.click();
  await expect(panel(page, "Machines")).toBeVisible();
});

test("a copy is changed by keys and saved, beside what somebody else saved meanwhile", LONG, async ({ page, api, tolerated }) => {
  // The conflict.
  tolerated.push(/status of (409|412)/);
  const title = own("Night shift");
  const path = pathOf(title);
  await page.goto("/dashboards/built-in/probes");
  await page.getByRole("link", { name: "Make a copy" }).click();
  const form = page.getByRole("dialog", { name: "Make a copy" });
  await form.getByRole("textbox", { name: "Name", exact: true }).fill(title);
  await expectAccessible(page);
  await form.getByRole("button", { name: "Create" }).click();
  await expect(page.getByRole("heading", { name: `Edit ${title}`, level: 1 })).toBeVisible();
  await page.getByRole("button", { name: "Add a panel" }).click();
  const editor = page.getByRole("dialog", { name: "Panel", exact: true });
  await editor.getByRole("textbox", { name: "Title" }).fill("Targets up");
  await editor.getByRole("textbox", { name: "Query 1" }).fill("sum(up)");
  await page.keyboard.press("Escape");
  await page.keyboard.press("Enter");
  await editor.getByRole("combobox", { name: "Type" }).click();
  await page.getByRole("option", { name: "Single value" }).click();
  await expect(panel(page, "Targets up").first().getByText(/^\d+$/)).toBeVisible();
  await expectAccessible(page);
  await picture(page, "dashboard-panel");
  await editor.getByRole("button", { name: "Apply" }).click();

  const added = panel(page, "Targets up");
  const before = await added.boundingBox();
  await page.getByRole("button", { name: "Resize Targets up" }).press("ArrowDown");
  await expect.poll(async () => (await added.boundingBox())?.height).toBeGreaterThan(before?.height ?? 0);
  // The same by pulling.
  const grip = page.getByRole("button", { name: "Resize Targets up" });
  await grip.scrollIntoViewIfNeeded();
  const [keyed, at] = [await added.boundingBox(), await grip.boundingBox()];
  await page.mouse.move((at?.x ?? 0) + 5, (at?.y ?? 0) + 5);
  await page.mouse.down();
  await page.mouse.move((at?.x ?? 0) + 5, (at?.y ?? 0) + 85, { steps: 4 });
  await page.mouse.up();
  await expect.poll(async () => (await added.boundingBox())?.height).toBeGreaterThan(keyed?.height ?? 0);
  await expectAccessible(page);
  await picture(page, "dashboard-editing");

  const { spec, revision } = await (await api.get(path)).json();
  const theirs = await api.put(path, {
    data: { spec: { ...spec, description: "Changed elsewhere" } },
    headers: { "If-Match": `"${revision}"` },
  });
  expect(theirs.ok(), await theirs.text()).toBe(true);
  await page.getByRole("button", { name: "Save", exact: true }).click();
  const conflict = page.getByRole("dialog", { name: "Another user saved this dashboard" });
  await expect(conflict.getByText("“Targets up” was added")).toBeVisible();
  await expectAccessible(page);
  await picture(page, "dashboard-conflict");
  await conflict.getByRole("button", { name: "Keep both" }).click();
  await expect(page.getByRole("heading", { name: title, exact: true, level: 1 })).toBeVisible();
  await expect(page.getByText("Changed elsewhere")).toBeVisible();
  await added.scrollIntoViewIfNeeded();
  await expect(added.getByText(/^\d+$/)).toBeVisible();
});

test("a pasted export says what becomes of each panel, takes a query from Explore, and hangs on a wall", LONG, async ({ page }) => {
  const title = own("Imported");
  const place = (x: number) => ({ x, y: 0, w: 12, h: 5 });
  const asks = { datasource: "${DS}", targets: [{ refId: "A", expr: "count(up)", instant: true }] };
  const model = {
    __inputs: [{ name: "DS", type: "datasource", pluginId: "prometheus" }],
    title,
    panels: [
      { id: 1, type: "stat", title: "Scraped", gridPos: place(0), ...asks },
      { id: 2, type: "geomap", title: "Sites", gridPos: place(12), ...asks },
    ],
  };
  await page.goto("/dashboards");
  await page.getByRole("link", { name: "Import" }).click();
  const form = page.getByRole("dialog", { name: "Import from Grafana" });
  await form.getByRole("textbox", { name: "JSON" }).fill(JSON.stringify(model));
  await form.getByRole("button", { name: "Check" }).click();
  await expect(form.getByText("1 of 2 panels can be drawn.")).toBeVisible();
  await expect(form.getByRole("row", { name: /^Sites geomap Panels of the type “geomap” are not supported/ })).toBeVisible();
  await expectAccessible(page);
  await picture(page, "dashboard-import-report");
  await form.getByRole("button", { name: "Import", exact: true }).click();
  await expect(page.getByRole("heading", { name: title, level: 1 })).toBeVisible();
  await expect(panel(page, "Scraped").getByText(/^\d+$/)).toBeVisible();
  await expect(panel(page, "Sites").getByRole("row", { name: "A count(up)" })).toBeVisible();

  await page.goto("/explore?e=up");
  await page.getByRole("button", { name: "Add to a dashboard" }).click();
  const choice = page.getByRole("dialog", { name: "Add to a dashboard" });
  await choice.getByRole("combobox", { name: "Dashboard" }).fill(title);
  await page.getByRole("option", { name: title }).click();
  await choice.getByRole("button", { name: "Add", exact: true }).click();
  await expect(panel(page, "up")).toBeVisible();
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await expect(page.getByRole("heading", { name: title, exact: true, level: 1 })).toBeVisible();

  await page.goto(`/dashboards/${nameOf(title)}?wall`);
  await expect(panel(page, "Scraped").getByText(/^\d+$/)).toBeVisible();
  await expect(page.getByRole("navigation", { name: "Main navigation" })).toHaveCount(0);
  await expectAccessible(page);
  await picture(page, "dashboard-wall");
  await page.keyboard.press("Escape");
  await expect(page.getByRole("navigation", { name: "Main navigation" })).toBeVisible();
});

test("a machine leads to its dashboard, and the overview hangs on a wall", LONG, async ({ page, api }) => {
  await machines(api);
  const { items } = await (await api.get("/api/v1/observed/targets?job=node&state=up&limit=200")).json();
  const host = items.find(({ name }: { name: string }) => name.startsWith("sample-host"));
  await page.goto(`/targets/${host.name}`);
  await page.getByRole("link", { name: "Open the dashboard" }).click();
  await expect(page).toHaveURL(/\/dashboards\/built-in\/machines\?.*var-instance=/);
  await expect(panel(page, "Machines").getByText("1", { exact: true })).toBeVisible();
  await page.goto("/?wall");
  await expect(page.getByRole("heading", { name: "Overview", level: 1 })).toBeVisible();
  await expect(page.getByRole("navigation", { name: "Main navigation" })).toHaveCount(0);
  await picture(page, "overview-wall");
});

test.describe("on a phone, in the dark, in Chinese", () => {
  test.use({ colorScheme: "dark", viewport: { width: 360, height: 800 }, locale: "zh-CN" });

  test("a dashboard and its panels can be edited", LONG, async ({ page, api }) => {
    const title = own("Phone");
    const path = pathOf(title);
    const gridPos = { x: 0, y: 0, w: 12, h: 8 };
    const panels = [{ id: 1, type: "timeseries", title: "Up", gridPos, targets: [{ refId: "A", expr: "sum(up)" }] }];
    const made = await api.put(path, { data: { spec: { title, panels } } });
    expect(made.ok(), await made.text()).toBe(true);
    await page.goto(`/dashboards/${nameOf(title)}?edit=true`);
    const edit = page.getByRole("button", { name: "编辑Up" });
    await expect(edit).toBeVisible();
    await expectNoSidewaysScroll(page);
    await expectAccessible(page);
    await picture(page, "dashboard-edit-dark-zh-360");
    await edit.click();
    await expect(page.getByRole("dialog").getByText("sum(up)").first()).toBeVisible();
    await expectNoSidewaysScroll(page);
    await expectAccessible(page);
    await picture(page, "dashboard-panel-dark-zh-360");
  });
});

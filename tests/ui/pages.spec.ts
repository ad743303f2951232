/** The pages that belong to no other spec, in every look; and what holds on every page. */
import type { APIRequestContext, Response } from "@playwright/test";
import { lookAt } from "./looks";
import { entry, expect, expectAccessible, picture, test } from "./portal";

async function ask(api: APIRequestContext, path: string) {
  return (await api.get(`/api/v1/${path}`)).json();
}

/** The demo always has one that fires, after a while. */
async function someAlert(api: APIRequestContext): Promise<string> {
  const first = async () => (await ask(api, "alerts?limit=1")).items[0]?.fingerprint;
  await expect.poll(first).toBeDefined();
  return `/alerts/${await first()}`;
}

async function someLog(api: APIRequestContext): Promise<string> {
  const [component] = (await ask(api, "status")).components;
  return `/system/cluster/${component.node}/${component.name}`;
}

lookAt([
  { name: "overview", path: "/", en: "Overview", zh: "总览", isDefault: true },
  { name: "target-new", path: "/targets/new", en: "Targets", zh: "采集目标", drawer: true },
  {
    name: "target",
    path: async (api) => `/targets/${(await ask(api, "targets?limit=1")).items[0].name}`,
    en: "Targets",
    zh: "采集目标",
    drawer: true,
  },
  { name: "general", path: "/system/general", en: "General", zh: "常规" },
  { name: "report", path: "/report", en: "Report", zh: "报表" },
  { name: "alert", path: someAlert, en: "Alerts", zh: "告警", drawer: true },
  {
    name: "revision",
    path: async (api) => `/system/history/${(await ask(api, "history?limit=1")).items[0].revision}`,
    en: "History and audit",
    zh: "历史与审计",
    drawer: true,
  },
  { name: "packs", path: "/packs", en: "Services", zh: "服务监控" },
  { name: "pack", path: "/packs/mysqld", en: "Services", zh: "服务监控", drawer: true },
  { name: "exporter-new", path: "/exporters/new", en: "Exporters", zh: "采集器", drawer: true, isDefault: true },
  { name: "remote-storages", path: "/remote-storages", en: "Remote storage", zh: "远程存储" },
  {
    name: "remote-storage-new",
    path: "/remote-storages/new",
    en: "Remote storage",
    zh: "远程存储",
    drawer: true,
  },
  { name: "sources", path: "/sources", en: "Sources", zh: "数据来源" },
  { name: "source-new", path: "/sources/new", en: "Sources", zh: "数据来源", drawer: true },
  { name: "cluster", path: "/system/cluster", en: "Cluster", zh: "集群", isDefault: true },
  { name: "storage", path: "/system/storage", en: "Long-term storage", zh: "长期存储" },
  { name: "topology", path: "/system/topology", en: "Topology", zh: "拓扑" },
  { name: "regions", path: "/system/regions", en: "Regions", zh: "区域" },
  { name: "log", path: someLog, en: "Cluster", zh: "集群", drawer: true, isDefault: true },
  { name: "missing", path: "/no/such/page", en: "Page not found", zh: "页面不存在", isDefault: true },
]);

test("the first stop of the keyboard skips the navigation", async ({ page }) => {
  await page.goto("/targets");
  await expect(page.getByRole("heading", { name: "Targets", level: 1 })).toBeVisible();
  await page.keyboard.press("Tab");
  await expect(page.getByRole("button", { name: "Skip to content" })).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page.getByRole("main")).toBeFocused();
});

test("navigation moves the focus to the new page's heading and keeps the scope", async ({ page, api }) => {
  const { items } = await (await api.get("/api/v1/projects?limit=1")).json();
  const project: string = items[0].name;
  await page.goto(`/?project=${project}`);
  await entry(page, "Monitors").click();
  await expect(page.getByRole("heading", { name: "Monitors", level: 1 })).toBeFocused();
  await expect(page).toHaveURL(new RegExp(`/monitors\\?project=${project}$`));
});

test("every file of the portal is compressed, and the hashed ones may be kept for ever", async ({ page, place }) => {
  const responses: Response[] = [];
  page.on("response", (response) => {
    if (new URL(response.url()).pathname.startsWith("/assets/")) responses.push(response);
  });
  await page.goto("/");
  await expect(page.getByRole("heading", { name: "Needs attention" })).toBeVisible();
  expect(responses.length).toBeGreaterThan(3);
  for (const response of responses) {
    const { "content-encoding": encoding, "cache-control": cache } = response.headers();
    const { responseBodySize: bytes } = await response.request().sizes();
    expect(cache, response.url()).toContain("immutable");
    // WOFF2 is compressed in itself.
    if (bytes > 1024 && !response.url().endsWith(".woff2")) expect(encoding, response.url()).toMatch(/^(br|gzip)$/);
  }
  const missing = await page.request.get(`${place.url}/assets/gone-00000000.js`);
  expect(missing.status()).toBe(404);
});

test("one setting is changed in its form, and the others stay", async ({ page, api }) => {
  const before = (await ask(api, "settings/default")).spec;
  await page.goto("/system/general");
  await page.getByRole("textbox", { name: "Watch a change for, in seconds" }).fill("90");
  await expectAccessible(page);
  await picture(page, "general");
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await expect(page.getByText("The settings are saved.")).toBeVisible();
  const after = (await ask(api, "settings/default")).spec;
  expect(after).toEqual({ ...before, safety: { ...before.safety, watch_seconds: 90 } });
  await page.getByRole("button", { name: "Undo" }).click();
  await expect.poll(async () => (await ask(api, "settings/default")).spec).toEqual(before);
});

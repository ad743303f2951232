/** A screen that nobody signs in at: made in the portal, opened by its link, told when it is old or over. */
import type { Browser, Page } from "@playwright/test";
import { cleanUp, expect, expectAccessible, expectNoSidewaysScroll, LONG, picture, test } from "./portal";

const LINKS = "/api/v1/wall-links";
const mark = `Hall ${Date.now().toString(36)}`;

cleanUp(async (api) => {
  const { items } = await (await api.get(LINKS)).json();
  for (const { name, title } of items as { name: string; title: string }[]) {
    if (title.startsWith(mark)) await api.delete(`${LINKS}/${name}`);
  }
});

/** A browser that knows nobody. */
async function stranger(browser: Browser, options: object = {}): Promise<Page> {
  const context = await browser.newContext({ storageState: { cookies: [], origins: [] }, ...options });
  return context.newPage();
}

test("the overview hangs on a wall without an account, until its link is ended", async ({ page, browser, playwright, place }) => {
  await page.goto("/");
  await page.getByRole("button", { name: "Show on a wall" }).click();
  const dialog = page.getByRole("dialog", { name: "Show Overview on a wall" });
  await dialog.getByRole("button", { name: "Create a link" }).click();
  await expect(dialog.getByRole("textbox", { name: "Screen" })).toBeFocused();
  await dialog.getByRole("textbox", { name: "Screen" }).fill(mark);
  await expectAccessible(page);
  await picture(page, "wall-dialog");
  await dialog.getByRole("button", { name: "Create a link" }).click();
  const address = (await dialog.locator("code").textContent()) ?? "";
  const token = new URL(address).hash.slice(1);
  expect(token).toMatch(/^wka1\./);
  await dialog.getByRole("button", { name: "Done" }).click();

  const screen = await stranger(browser, { viewport: { width: 1920, height: 1080 } });
  const told: string[] = [];
  screen.on("request", (request) => told.push(`${request.url()} ${request.headers().referer ?? ""}`));
  await screen.goto(address);
  await expect(screen.getByRole("heading", { name: "Overview", level: 1 })).toBeVisible();
  await expect(screen.getByText(mark)).toBeVisible();
  await expect(screen.getByRole("list", { name: "Projects" }).getByRole("listitem").first()).toBeVisible();
  await expect(screen.getByRole("navigation")).toHaveCount(0);
  await expectAccessible(screen);
  await picture(screen, "wall-overview");
  const phone = await stranger(browser, { viewport: { width: 360, height: 800 }, colorScheme: "dark" });
  await phone.goto(address.replace(/(\?[^#]*)?#/, "?language=zh#"));
  await expect(phone.getByRole("listitem").first()).toBeVisible();
  await expect(phone.locator("html")).toHaveAttribute("lang", "zh");
  await expectNoSidewaysScroll(phone);
  await expectAccessible(phone);
  await picture(phone, "wall-overview-dark-zh-360");
  await phone.context().close();
  expect(told.length).toBeGreaterThan(3);
  expect(told.filter((line) => line.includes(token))).toEqual([]);

  // It opens nothing else, whoever copies it.
  const copied = await playwright.request.newContext({
    baseURL: place.url,
    extraHTTPHeaders: { Authorization: `Bearer ${token}` },
  });
  for (const path of ["/api/v1/users", "/api/v1/projects", "/api/v1/audit", "/prometheus/api/v1/query?query=up"]) {
    expect((await copied.get(path)).status(), path).toBe(403);
  }
  await copied.dispose();

  await page.getByRole("button", { name: "Show on a wall" }).click();
  await dialog.getByRole("button", { name: `Revoke the link of ${mark}` }).click();
  await expect(dialog.getByText(mark)).toHaveCount(0);
  await expect(screen.getByRole("heading", { name: "This link is no longer valid" })).toBeVisible();
  await picture(screen, "wall-ended");
  await screen.context().close();
});

test("a dashboard on a wall says when it is old, and goes on by itself", LONG, async ({ browser, api, place }) => {
  const expires = new Date(Date.now() + 86_400_000).toISOString();
  const made = await api.post(LINKS, { data: { title: mark, page: "built-in/machines", expires } });
  expect(made.status(), await made.text()).toBe(201);
  const { token } = await made.json();
  const address = (language: string) => `${place.url.replace(/\/$/, "")}/wall?language=${language}#${token}`;

  const screen = await stranger(browser);
  await screen.clock.install();
  await screen.goto(address("en"));
  await expect(screen.getByRole("heading", { name: "Machines", level: 1 })).toBeVisible();
  const machines = screen.getByRole("article", { name: "Machines", exact: true });
  await expect(machines.getByText(/^\d+$/)).toBeVisible();
  await expect(screen.getByRole("alert")).toHaveCount(0);
  await picture(screen, "wall-dashboard");

  const asked = /\/(api|prometheus)\//;
  await screen.route(asked, (route) => route.abort());
  await screen.clock.runFor(120_000);
  const old = screen.getByRole("alert").filter({ hasText: "Out of date: nothing new since" });
  await expect(old).toBeVisible();
  await expect(machines.getByText(/^\d+$/)).toBeVisible();
  await picture(screen, "wall-old");
  await screen.unroute(asked);
  await expect(old).toBeHidden();
  await screen.context().close();

  const phone = await stranger(browser, { viewport: { width: 360, height: 800 }, colorScheme: "dark" });
  await phone.goto(address("zh"));
  await expect(phone.getByRole("heading", { name: "主机", level: 1 })).toBeVisible();
  await expectNoSidewaysScroll(phone);
  await expectAccessible(phone);
  await picture(phone, "wall-dashboard-dark-zh-360");
  await phone.context().close();
});

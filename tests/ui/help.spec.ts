/** The manual in the portal. */
import { lookAt } from "./looks";
import { expect, LONG, test } from "./portal";

lookAt([
  { name: "help", path: "/help", en: "Help", zh: "帮助" },
  { name: "help-page", path: "/help?page=cluster", en: "Cluster", zh: "集群", isDefault: true },
  { name: "help-search", path: "/help?q=token", en: "Help", zh: "帮助" },
]);

test("from the menu to a topic, by a link to a heading, and by search", async ({ page }) => {
  await page.goto("/targets");
  await page.getByRole("banner").getByRole("link", { name: "Help" }).click();
  const topics = page.getByRole("navigation", { name: "Topics" });
  await topics.getByRole("link", { name: "Install" }).click();
  await expect(page.getByRole("heading", { name: "Install", level: 1 })).toBeFocused();
  await expect(page.getByText("watchkeep bundle keygen --out release.key")).toBeVisible();

  await page.getByRole("article").getByRole("link", { name: "Ports", exact: true }).click();
  await expect(page).toHaveURL(/\/help\?page=cluster#ports$/);
  await expect(page.getByRole("heading", { name: "Ports", level: 2 })).toBeInViewport();

  await page.getByRole("textbox", { name: "Search the manual" }).fill("add machine");
  const results = page.getByRole("list", { name: "Search results" });
  await results.getByRole("link", { name: "Cluster: Add a machine" }).click();
  await expect(page.getByRole("heading", { name: "Add a machine" })).toBeInViewport();
});

test.describe("in Chinese", () => {
  test.use({ locale: "zh-CN" });

  test("a heading is found by its name in the address", LONG, async ({ page }) => {
    await page.goto(`/help?page=cluster#${encodeURIComponent("端口")}`);
    await expect(page.getByRole("heading", { name: "端口", level: 2 })).toBeInViewport();
  });

  test("codes are explained in the reader's language", LONG, async ({ page }) => {
    await page.goto("/help/WK-3014");
    await expect(page.getByRole("heading", { name: "WK-3014：组件未安装" })).toBeVisible();
  });
});

test("codes have their own pages", LONG, async ({ page }) => {
  await page.goto("/help/codes");
  await page.getByRole("link", { name: "WK-3014" }).click();
  await expect(page.getByRole("heading", { name: /^WK-3014/ })).toBeVisible();
  await expect(page.getByRole("code").first()).toHaveText(".wkb");
});

test.describe("signed out", () => {
  test.use({ storageState: { cookies: [], origins: [] } });

  test("the manual asks to sign in, and is there afterwards", LONG, async ({ page, place }) => {
    await page.goto("/help?page=install");
    await page.getByLabel("User").fill(place.user);
    await page.getByRole("textbox", { name: "Password" }).fill(place.password);
    await page.keyboard.press("Enter");
    await expect(page.getByRole("heading", { name: "Install", level: 1 })).toBeVisible();
  });
});

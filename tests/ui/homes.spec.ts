/** The first page of managers, developers and operations, and the pages of projects. */
import { readFile } from "node:fs/promises";
import type { APIRequestContext } from "@playwright/test";
import { lookAt } from "./looks";
import { cleanUp, expect, expectAccessible, hostAt, LONG, picture, test } from "./portal";

const SHOP = "web-shop";
const home = (view: string | null) => async (api: APIRequestContext) => {
  const put = await api.put("/api/v1/session/home", { data: { home: view } });
  expect(put.status(), await put.text()).toBe(204);
  return "/";
};

cleanUp(async (api) => void (await home(null)(api)));

lookAt([
  { name: "home-manager", path: home("manager"), en: "Overview", zh: "总览" },
  { name: "home-developer", path: home("developer"), en: "Overview", zh: "总览", isDefault: true },
  { name: "home-operations", path: home("operations"), en: "Overview", zh: "总览" },
  { name: "projects", path: "/projects", en: "Projects", zh: "项目", isDefault: true },
  { name: "project", path: `/projects/${SHOP}`, en: "Web shop", zh: "Web shop", isDefault: true },
  { name: "project-targets", path: `/projects/${SHOP}?tab=targets`, en: "Web shop", zh: "Web shop" },
  { name: "project-alerts", path: `/projects/${SHOP}?tab=alerts`, en: "Web shop", zh: "Web shop" },
  { name: "project-rules", path: `/projects/${SHOP}?tab=rules`, en: "Web shop", zh: "Web shop" },
  { name: "project-people", path: `/projects/${SHOP}?tab=people`, en: "Web shop", zh: "Web shop" },
]);

test("an account's first page is its choice, and stays it in another browser", LONG, async ({ page, browser, signedIn, place }) => {
  await page.goto("/");
  const choice = page.getByRole("radiogroup", { name: "Choose a view" });
  await expect(choice.getByRole("radio", { name: "Operations" })).toBeChecked();
  const kept = page.waitForResponse((answer) => answer.url().endsWith("/api/v1/session/home"));
  await choice.getByText("Departments").click();
  await expect(page.getByRole("heading", { name: "Departments", level: 2 })).toBeVisible();
  expect((await kept).status()).toBe(204);

  const other = await browser.newContext({ storageState: signedIn, baseURL: place.url });
  const elsewhere = await other.newPage();
  await elsewhere.goto("/");
  await expect(elsewhere.getByRole("heading", { name: "Departments", level: 2 })).toBeVisible();
  await other.close();
});

test("a report takes any period, groups by owner, and shows the load of machines", async ({ page, api }) => {
  await page.goto(await home("manager")(api));
  await page.getByRole("link", { name: "Report", exact: true }).click();
  const availability = page.getByRole("region", { name: "Availability" });
  const shop = availability.getByRole("row", { name: /Web shop/ }).getByRole("cell").nth(2);
  await expect(shop).toHaveText(/^\d+(\.\d+)?%$/);
  const machine = page.getByRole("region", { name: "Machine load" }).getByRole("row", { name: /sample-1/ }).getByRole("cell");
  await expect(machine.nth(5)).toHaveText(/^[1-9]\d*%$/);
  await page.getByText("By owner").click();
  await expect(availability.getByRole("row", { name: /Li Na/ })).toBeVisible();
  await picture(page, "report");
  await page.getByRole("button", { name: "Previous month" }).click();
  await expect(page).toHaveURL(/first=\d{4}-\d\d-01/);
  await expect(shop).toHaveText("–");
});

test("a manager unfolds a department with the keyboard and saves the projects as CSV", async ({ page, api }) => {
  await page.goto(await home("manager")(api));
  const retail = page.getByRole("button", { name: "Retail", exact: true });
  const shop = page.getByRole("table").getByRole("link", { name: "Web shop" });
  await expect(retail).toHaveAttribute("aria-expanded", "true");
  await expect(shop).toBeVisible();
  await retail.focus();
  await page.keyboard.press("Enter");
  await expect(retail).toHaveAttribute("aria-expanded", "false");
  await expect(shop).toBeHidden();
  // Paper cannot be unfolded.
  await page.emulateMedia({ media: "print" });
  await expect(shop).toBeVisible();
  await expect(page.getByRole("radiogroup", { name: "Choose a view" })).toBeHidden();
  await expect(page.getByText(/Printed .*\d\d:\d\d/)).toBeVisible();
  await picture(page, "home-manager-print");
  await page.emulateMedia({ media: "screen" });

  await page.getByRole("link", { name: "Projects", exact: true }).click();
  const saved = page.waitForEvent("download");
  await page.getByRole("button", { name: "Save as CSV" }).click();
  const file = await saved;
  expect(file.suggestedFilename()).toMatch(/^watchkeep-\d{4}-\d\d-\d\d\.csv$/);
  const lines = (await readFile(await file.path(), "utf8")).trim().split("\r\n");
  const { items } = await (await api.get("/api/v1/projects?limit=1000")).json();
  expect(lines).toHaveLength(items.length + 1);
  expect(lines[0]).toContain("Department,Project,Name,Owner");
  expect(lines.find((line) => line.includes(`,${SHOP},`))).toContain("Retail,Web shop");
});

test("a new project says what is left to do, and tells in a sentence when its target is down", LONG, async ({ page, api, place }) => {
  const name = `home-${Date.now().toString(36)}`;
  const put = async (path: string, spec: object) => {
    const answer = await api.put(`/api/v1/${path}`, { data: { spec } });
    expect(answer.ok(), await answer.text()).toBe(true);
  };
  await put(`projects/${name}`, { title: "Brand new" });
  try {
    await page.goto(`/projects/${name}`);
    await expect(page.getByRole("heading", { name: "Brand new", level: 1 })).toBeVisible();
    await expect(page.getByRole("status").filter({ hasText: "Nothing is monitored yet" })).toBeVisible();
    const steps = page.getByRole("listitem").filter({ has: page.getByRole("img", { name: /^(Done|To do)$/ }) });
    await expect(steps).toHaveCount(3);
    const targets = steps.filter({ hasText: "Monitors" });
    await expect(targets.getByRole("img", { name: "To do" })).toBeVisible();
    await expect(targets.getByRole("link", { name: "Add a monitor" })).toHaveAttribute("href", new RegExp(`project=${name}`));
    await expectAccessible(page);
    await picture(page, "project-empty");

    // Nobody answers there; the page learns of it by itself.
    await put(`targets/${name}`, { job: "node", project: name, targets: [`${hostAt(place, 11)}:9`] });
    await expect(targets.getByRole("img", { name: "Done" })).toBeVisible();
    await expect(page.getByRole("status").filter({ hasText: "Its only monitor is down." })).toBeVisible();
    await expectAccessible(page);
    await picture(page, "project-down");
    // Managers read the same judgement.
    await page.goto(await home("manager")(api));
    const attention = page.getByRole("heading", { name: "Needs attention", level: 2 }).locator("../..");
    await expect(attention.getByRole("link", { name: /Brand new/ }).filter({ hasText: "Critical" })).toBeVisible();
    await page.keyboard.press("g");
    await page.keyboard.press("j");
    await expect(page.getByRole("heading", { name: "Projects", level: 1 })).toBeFocused();
    await page.getByRole("button", { name: /^Critical/ }).click();
    await expect(page).toHaveURL(/\/projects\?state=critical$/);
    const rows = page.getByRole("region", { name: "Projects" }).getByRole("link");
    await expect(rows.filter({ hasText: "Brand new" })).toBeVisible();
    await expect(rows.filter({ hasText: "Web shop" })).toHaveCount(0);
  } finally {
    // It would request what is deleted below.
    await page.close();
    await api.delete(`/api/v1/targets/${name}`);
    await api.delete(`/api/v1/projects/${name}`);
  }
});

test("a project that is not there is not told from one that may not be seen", LONG, async ({ page }) => {
  await page.goto("/projects/no-such-one");
  await expect(page.getByText("Project not found")).toBeVisible();
  await page.getByRole("link", { name: "All projects" }).click();
  await expect(page.getByRole("heading", { name: "Projects", level: 1 })).toBeVisible();
});

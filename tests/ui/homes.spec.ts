/** The overview, the report, and the pages of projects. */
import { readFile } from "node:fs/promises";
import { lookAt } from "./looks";
import { expect, expectAccessible, expectNoSidewaysScroll, hostAt, LONG, picture, test } from "./portal";

const SHOP = "web-shop";

lookAt([
  { name: "overview-grouped", path: "/?by=department", en: "Overview", zh: "总览", isDefault: true },
  { name: "project", path: `/projects/${SHOP}`, en: "Web shop", zh: "Web shop", isDefault: true },
  { name: "project-targets", path: `/projects/${SHOP}?tab=targets`, en: "Web shop", zh: "Web shop" },
  { name: "project-alerts", path: `/projects/${SHOP}?tab=alerts`, en: "Web shop", zh: "Web shop" },
  { name: "project-rules", path: `/projects/${SHOP}?tab=rules`, en: "Web shop", zh: "Web shop" },
  { name: "project-people", path: `/projects/${SHOP}?tab=people`, en: "Web shop", zh: "Web shop" },
]);

test("among 1,000 projects on a phone, folded groups still show what is down", async ({ page, api }) => {
  const real = await (await api.get("/api/v1/overview")).json();
  const items = Array.from({ length: 1000 }, (_, at) => ({
    ...real.items[0],
    project: `p-${at}`,
    title: `Project ${at}`,
    state: at === 777 ? "critical" : "ok",
    owner: { name: `o-${at % 10}`, title: `Owner ${at % 10}` },
  }));
  const down = { id: "a", title: "Checkout", project: "p-777", reason: "HTTP 500", alerts: [], n_behind: 0 };
  await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json: { ...real, items, total: 1000 } }));
  await page.route("**/api/v1/outages?*", (route) => route.fulfill({ json: { items: [down], total: 1 } }));
  await page.setViewportSize({ width: 360, height: 800 });
  await page.goto("/projects?by=owner");
  await expect(page).toHaveURL(/\/\?by=owner$/);
  const rows = page.getByRole("region", { name: "Projects" }).locator("tbody tr");
  await expect(rows).toHaveCount(11);
  await expect(rows.nth(1)).toContainText(/Project 777.*Checkout HTTP 500/);
  await expectNoSidewaysScroll(page);
  await picture(page, "overview-1000-phone");
  await page.getByRole("button", { name: "Owner 7" }).press("Enter");
  await expect(rows).toHaveCount(50);
});

test("a report takes any period, groups by owner, and shows the load of machines", async ({ page }) => {
  await page.goto("/");
  await page.getByRole("link", { name: "Report", exact: true }).click();
  const availability = page.getByRole("region", { name: "Availability" });
  const shop = availability.getByRole("row", { name: /Web shop/ }).getByRole("cell").nth(2);
  await expect(shop).toHaveText(/^\d+(\.\d+)?%$/);
  const machine = page.getByRole("region", { name: "Machine load" }).getByRole("row", { name: /sample-1/ }).getByRole("cell");
  await expect(machine.nth(5)).toHaveText(/^[1-9]\d*%$/);
  await page.getByText("By owner").click();
  await expect(availability.getByRole("row", { name: /Li Na/ })).toBeVisible();
  await expect(page.getByText(/^Data from .* only/)).toBeVisible();
  await picture(page, "report");
  await page.getByRole("button", { name: "Previous month" }).click();
  await expect(page).toHaveURL(/first=\d{4}-\d\d-01/);
  await expect(shop).toHaveText("–");
  await expect(page.getByText("There is no data for this period.")).toBeVisible();
  await expect(page.getByText("No outages")).toBeHidden();
});

test("a manager groups the projects, saves them as CSV, and searches them", async ({ page, api }) => {
  await page.goto("/");
  await page.getByRole("combobox", { name: "Group by" }).click();
  await page.getByRole("option", { name: "Group by department" }).click();
  await expect(page.getByRole("button", { name: "Retail", exact: true })).toHaveAttribute("aria-expanded", "true");
  await page.emulateMedia({ media: "print" });
  await expect(page.getByLabel("Search projects")).toBeHidden();
  await expect(page.getByText(/Printed .*\d\d:\d\d/)).toBeVisible();
  await page.emulateMedia({ media: "screen" });

  const saved = page.waitForEvent("download");
  await page.getByRole("button", { name: "Save as CSV" }).click();
  const file = await saved;
  expect(file.suggestedFilename()).toMatch(/^watchkeep-\d{4}-\d\d-\d\d\.csv$/);
  const lines = (await readFile(await file.path(), "utf8")).trim().split("\r\n");
  const { items } = await (await api.get("/api/v1/projects?limit=1000")).json();
  expect(lines).toHaveLength(items.length + 1);
  expect(lines[0]).toContain("Department,Project,Name,Owner");
  expect(lines.find((line) => line.includes(`,${SHOP},`))).toContain("Retail,Web shop");

  await page.getByLabel("Search projects").fill(SHOP);
  await expect(page.getByRole("region", { name: "Projects" }).locator("tbody tr")).toHaveText([/Retail/, /Web shop/]);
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
    await expect(page.getByRole("status").filter({ hasText: "Nothing is monitored:" })).toBeVisible();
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
    await page.goto("/");
    const attention = page.getByRole("heading", { name: "Needs attention", level: 2 }).locator("../..");
    await expect(attention.getByRole("link", { name: /Brand new/ }).filter({ hasText: "Down" })).toBeVisible();
    await page.getByRole("button", { name: /^Critical/ }).click();
    await expect(page).toHaveURL(/\/\?state=critical$/);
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
  await expect(page.getByRole("heading", { name: "Projects", level: 2 })).toBeVisible();
});

/** Monitors: a real website is added, stopped, found, changed and removed. Clicks are counted from the overview. */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { APIRequestContext } from "@playwright/test";
import { counting } from "./hand";
import { lookAt } from "./looks";
import { cleanUp, entry, expect, expectAccessible, hostAt, picture, test } from "./portal";

async function firstMachine(api: APIRequestContext): Promise<{ id: string; name: string }> {
  return (await (await api.get("/api/v1/monitors?type=machine&sort=name&limit=1")).json()).items[0];
}

lookAt([
  { name: "monitors", path: "/monitors", en: "Monitors", zh: "监控项", isDefault: true },
  { name: "monitor-add", path: "/monitors/add", en: "Monitors", zh: "监控项", drawer: true },
]);

/** Addresses of the websites that were started. */
const started: string[] = [];
cleanUp(async (api) => {
  for (const url of started.splice(0)) {
    const { items } = await (await api.get("/api/v1/monitors", { params: { q: url } })).json();
    for (const { service } of items) await api.delete(`/api/v1/packs/http/services/${service}`);
  }
});

test("a website is watched, and every page says that it is down once it is stopped", async ({ page, api, place }) => {
  const server = createServer((_, response) => response.end("open")).unref();
  const host = hostAt(place, 60);
  await new Promise<void>((listening) => server.listen(0, host, listening));
  const url = `http://${host}:${(server.address() as AddressInfo).port}/`;
  started.push(url);
  const counts = await counting(page);
  const row = page.getByRole("row").filter({ hasText: url });
  const state = page.getByRole("region", { name: "State" });

  await test.step("four clicks add it and show who is notified", async () => {
    await page.goto("/");
    await page.getByRole("link", { name: "Add monitor" }).click();
    const website = page.getByRole("link", { name: /^Website/ });
    await expect(website).toBeVisible();
    await expectAccessible(page);
    await website.click();
    const form = page.getByRole("dialog", { name: "Websites" });
    await expect(form.getByRole("combobox", { name: "Addresses" })).toBeFocused();
    await expectAccessible(page);
    await page.keyboard.type(url);
    await page.keyboard.press("Tab");
    await page.keyboard.press("Tab");
    await page.keyboard.type("Web");
    await page.getByRole("option", { name: "Web shop" }).click();
    await form.getByRole("button", { name: "Save", exact: true }).click();
    await expect(page.getByRole("button", { name: "Undo" })).toBeVisible();
    await expect(row).toContainText(/On call|Team Retail/);
    expect((await counts()).pointer).toBe(4);
    await expect(row.getByText("Up", { exact: true })).toBeVisible();
  });

  await test.step("the list says why it is down", async () => {
    server.close();
    server.closeAllConnections();
    await expect(row.getByText("Down", { exact: true })).toBeVisible();
    await expect(row).toContainText(/connect/i);
    await picture(page, "monitors-down");
    // The prober still answers, which must not look like good news.
    await page.goto(`/targets?q=${encodeURIComponent(url)}`);
    await expect(row.getByText("Down", { exact: true })).toBeVisible();
    await page.goto("/projects/web-shop?tab=targets");
    await expect(row.getByText("Down", { exact: true })).toBeVisible();
  });

  await test.step("one click from the overview leads to the reason", async () => {
    await page.goto("/");
    const order = page.getByRole("heading", { name: /^(Needs attention|First steps)$/ });
    await expect(order).toHaveText(["Needs attention", "First steps"]);
    await page.getByRole("link").filter({ hasText: "Down" }).filter({ hasText: url }).click();
    await expect(page.getByRole("heading", { name: url, level: 1 })).toBeVisible();
    await expect(state).toContainText("Down");
    await expect(state).toContainText(/connect/i);
    expect((await counts()).pointer).toBe(1);
    await page.getByRole("button", { name: "Check now" }).click();
    await expect(state.getByRole("status")).toContainText("The check failed");
    await expectAccessible(page, { withLayout: true });
    await picture(page, "monitor-down");
  });

  await test.step("without its rules it says so, and one click sets them up", async () => {
    expect((await api.delete("/api/v1/rule-groups/blackbox-http")).ok()).toBe(true);
    await page.goto("/");
    await expect(page.getByText(/monitors? ha(s|ve) no outage alert/)).toBeVisible();
    await picture(page, "overview-no-alert");
    await page.goBack();
    const missing = page.getByText("No alert is set up", { exact: true });
    await expect(missing).toBeVisible();
    await expectAccessible(page);
    await picture(page, "monitor-no-alert");
    await page.getByRole("button", { name: "Set up alerts" }).click();
    await expect(missing).toHaveCount(0);
  });

  await test.step("an edit is saved at once, and a removal is reviewed in sentences", async () => {
    await page.getByRole("button", { name: "Edit", exact: true }).click();
    await page.getByRole("button", { name: "Edit labels and the raw object" }).click();
    await page.getByRole("combobox", { name: "Labels" }).fill("tier=front");
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Save", exact: true }).click();
    await expect(page.getByRole("dialog")).toHaveCount(0);
    await expect(page.getByRole("main").getByText("tier=front")).toBeVisible();

    await page.getByRole("button", { name: "More", exact: true }).click();
    await page.getByRole("menuitem", { name: "Remove" }).click();
    const review = page.getByRole("dialog", { name: `Stop monitoring ${url}?` });
    await expect(review.getByText(`${url} will no longer be checked.`)).toBeVisible();
    await expect(review).not.toContainText("spec:");
    await picture(page, "monitor-remove");
    await review.getByRole("button", { name: "Remove", exact: true }).click();
    await expect(page.getByText(`${url} is no longer monitored.`)).toBeVisible();
    await expect(page.getByRole("region", { name: "Monitors" })).toBeVisible();
    await expect(row).toHaveCount(0);
  });
});

test("one address of a list is renamed, corrected and duplicated alone", async ({ page, api, place }) => {
  const site = `http://${hostAt(place, 61)}:9/`;
  started.push(site);
  const values = { targets: [`${site}a`, `${site}b`, `${site}c`], project: "web-shop" };
  expect((await api.post("/api/v1/packs/http/services", { data: { values } })).ok()).toBe(true);
  await page.goto(`/monitors?q=${encodeURIComponent(site)}`);
  await page.getByRole("link", { name: `${site}b` }).click();
  await expect(page.getByRole("heading", { name: `${site}b`, level: 1 })).toBeVisible();
  const link = page.url();
  const form = page.getByRole("dialog");

  await page.getByRole("button", { name: "Edit", exact: true }).click();
  await form.getByRole("textbox", { name: "Name" }).fill("Cart");
  await form.getByRole("textbox", { name: "Address" }).fill(`${site}cart`);
  await picture(page, "monitor-of-list");
  await form.getByRole("button", { name: "Save", exact: true }).click();
  await expect(page.getByRole("heading", { name: "Cart", level: 1 })).toBeVisible();
  await expect(page).toHaveURL(link);

  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("menuitem", { name: "Duplicate" }).click();
  await expect(form.getByText(site)).toHaveText([`${site}cart`]);
  await form.getByRole("button", { name: "Cancel" }).click();

  await page.getByRole("button", { name: "Edit", exact: true }).click();
  await form.getByRole("button", { name: "Give it options of its own" }).click();
  await expect(form.getByRole("combobox", { name: "Addresses" })).toBeVisible();
  await expect(form.getByText(site)).toHaveText([`${site}cart`]);
});

test("eight entries and Ctrl-K lead everywhere, and many monitors are selected at once", async ({ page, api }) => {
  const machine = await firstMachine(api);
  const find = async (text: string, result: string) => {
    await page.keyboard.press("Control+k");
    await page.getByRole("combobox", { name: "Find a monitor, page or action" }).fill(text);
    await expect(page.getByRole("option", { selected: true })).toContainText(result);
  };
  await page.goto("/monitors?type=machine");
  await expect(page.getByRole("navigation", { name: "Main navigation" }).getByRole("link")).toHaveCount(8);
  const { total } = await (await api.get("/api/v1/monitors?type=machine&limit=1")).json();
  await page.getByRole("checkbox", { name: "Select all" }).check();
  const bar = page.getByRole("region", { name: "Selected monitors" });
  await expect(bar).toContainText(`${total} monitors are selected`);
  await picture(page, "monitors-selected");
  await page.getByRole("checkbox", { name: `Select ${machine.name}`, exact: true }).uncheck();
  await expect(bar.getByRole("status")).toContainText(`${total - 1} monitor`);

  await find(machine.name, machine.name);
  await expectAccessible(page);
  await picture(page, "palette");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("heading", { name: machine.name, level: 1 })).toBeVisible();
  await expect(entry(page, "Monitors")).toHaveAttribute("aria-current", "page");

  await find("on call", "On call");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("heading", { name: "On call", level: 1 })).toBeVisible();
  await expect(entry(page, "Notifications")).toHaveAttribute("aria-current", "page");

  await find("add silence", "Add a silence");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("dialog", { name: "New silence" })).toBeVisible();
});

test("a monitor is duplicated, and both are sorted, paused and removed together", async ({ page, api, place }) => {
  // Nothing listens there.
  const url = `http://${hostAt(place, 60)}:9/pair`;
  started.push(url);
  const data = { title: "Pair", values: { targets: `${url}-a`, project: "web-shop" } };
  await expect(await api.post("/api/v1/packs/http/services", { data })).toBeOK();
  const list = `/monitors?q=${encodeURIComponent(url)}`;
  await page.goto(list);
  await page.getByRole("link", { name: "Pair", exact: true }).click();
  await expect(page).toHaveTitle(/^\(\d+ down\) Pair/);
  await expect(page.locator("link[rel=icon]")).toHaveAttribute("href", /outage/);
  await page.getByRole("button", { name: "Edit", exact: true }).first().click();
  await page.getByRole("dialog").getByRole("combobox", { name: "Project" }).click();
  await page.getByRole("option", { selected: false }).first().click();
  await expect(page.getByRole("dialog")).toContainText("stay with the old project");
  await page.reload();
  await page.getByRole("button", { name: "More", exact: true }).click();
  await page.getByRole("menuitem", { name: "Duplicate" }).click();
  const form = page.getByRole("dialog", { name: "Duplicate Pair" });
  await expect(form).toContainText(`${url}-a`);
  await form.getByRole("combobox", { name: "Addresses" }).press("Backspace");
  await page.keyboard.type(`${url}-b`);
  await page.keyboard.press("Tab");
  await form.getByRole("button", { name: "Save", exact: true }).click();
  await expect(form).toBeHidden();

  await page.goto(`${list}&sort=name`);
  const [rows, heading] = [page.getByRole("row").filter({ hasText: "Pair" }), page.getByRole("columnheader", { name: "Name" })];
  await heading.getByRole("button").click();
  await expect(heading).toHaveAttribute("aria-sort", "descending");
  await expect(rows.first()).toContainText("Pair (2)");
  const bar = page.getByRole("region", { name: "Selected monitors" });
  await page.getByRole("checkbox", { name: "Select all" }).click();
  await bar.getByRole("button", { name: "Pause" }).click();
  await expect(rows).toContainText(["Paused", "Paused"]);
  await page.getByRole("checkbox", { name: "Select all" }).click();
  await bar.getByRole("button", { name: "Edit" }).click();
  await page.getByRole("menuitem", { name: "Remove" }).click();
  await expect(page.getByRole("dialog")).toContainText("Stop monitoring Pair, Pair (2).");
  await page.getByRole("dialog").getByRole("button", { name: "Remove", exact: true }).click();
  await expect(rows).toHaveCount(0);
  await page.getByRole("button", { name: "Undo" }).last().click();
  await expect(rows).toContainText(["Paused", "Paused"]);
});

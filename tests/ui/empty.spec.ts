/** The first hour on an empty cluster, each step up to the message in the inbox. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hurryRules, inbox, test } from "./emptyCluster";
import { counting } from "./hand";
import { ended } from "./ownNode";
import { entry, expect, expectAccessible, expectNoSidewaysScroll, picture, save } from "./portal";

test("a newcomer is notified of a website and a machine, and changes both", async ({ page, cluster }) => {
  test.setTimeout(480_000);
  const { api, serve } = cluster;
  const [hook, messages] = inbox();
  const site = { status: 200, text: "Welcome" };
  const [hookUrl, url] = [await serve(hook), await serve((_, response) => response.writeHead(site.status).end(site.text))];
  const state = page.getByRole("region", { name: "State" });
  const name = page.getByRole("textbox", { name: "Name", exact: true });

  await test.step("a receiver and a website take eight clicks", async () => {
    const counts = await counting(page);
    await page.reload();
    await expect(page.getByRole("heading", { name: "First steps" })).toBeVisible();
    await picture(page, "empty-overview");
    await page.getByRole("button", { name: "Choose recipients" }).click();
    await page.getByRole("button", { name: "Webhook" }).click();
    await expect(name).toBeFocused();
    await page.keyboard.type("值班 群");
    await page.getByRole("textbox", { name: "Address", exact: true }).click();
    await page.keyboard.type(hookUrl);
    await picture(page, "empty-webhook");
    await page.getByRole("button", { name: "Save", exact: true }).click();
    await expect(page.getByRole("alert")).toContainText("This channel could not deliver");
    await expectAccessible(page);
    await picture(page, "empty-webhook-blocked");
    await page.getByRole("button", { name: "Allow and save" }).click();
    await expect(page.getByRole("dialog")).toHaveCount(0);

    await page.getByRole("link", { name: "Add a website" }).click();
    await expect(page.getByRole("combobox", { name: "Addresses" })).toBeFocused();
    await page.keyboard.type(url);
    await name.click();
    await page.keyboard.type("My Shop 商店");
    await expect(page.getByRole("combobox", { name: "Project" })).toHaveCount(0);
    await picture(page, "empty-website");
    await page.getByRole("button", { name: "Save", exact: true }).click();
    await expect(page.getByText("Now monitoring My Shop 商店.")).toBeVisible();
    await expect(page).toHaveURL(/\/monitors$/);
    expect((await counts()).pointer).toBe(8);
    await hurryRules(api, "http");
    await expect(page.getByRole("row", { name: /My Shop 商店/ })).toContainText(/Up.*值班 群/);
  });

  await test.step("its outage is notified with its name and the reason", async () => {
    site.status = 500;
    await expect.poll(() => messages).toContain("firing WebsiteDown My Shop 商店: HTTP 500");
    await page.getByRole("link", { name: "My Shop 商店" }).click();
    await expect(state).toContainText(/Down for \d+.*HTTP 500.*Notified: 值班 群/);
    await expect(page.getByRole("figure", { name: "Response time" })).toBeInViewport();
    await expectAccessible(page, { withLayout: true });
    await picture(page, "empty-website-down");
  });

  await test.step("a new name keeps the alert, and on a phone one tap acknowledges it and two silence it", async () => {
    await page.getByRole("button", { name: "Edit", exact: true }).click();
    await expect(name).toHaveValue("My Shop 商店");
    await name.fill("Shop");
    await save(page);
    await expect(page.getByRole("heading", { name: "Shop", exact: true, level: 1 })).toBeVisible();
    const monitorPage = page.url();
    await page.setViewportSize({ width: 390, height: 844 });
    await page.goto("/alerts");
    const row = page.getByRole("row", { name: /Shop: HTTP 500.*WebsiteDown/ });
    await row.getByRole("button", { name: "Acknowledge" }).click();
    await expect(row).toContainText("admin");
    await expectNoSidewaysScroll(page);
    await expectAccessible(page, { withLayout: true });
    await picture(page, "empty-phone-alerts");
    await row.getByRole("button", { name: "Silence" }).click();
    await page.getByRole("menuitem", { name: "For 2 hours" }).click();
    await expect(row).toContainText("Silenced");
    await page.getByRole("button", { name: "Undo" }).click();
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.goto(monitorPage);
    site.status = 200;
    await expect(page.getByRole("row", { name: /Down: HTTP 500/ })).toContainText("admin");
    await expect.poll(() => messages.map((it) => it.split(" ")[0])).toEqual(["firing", "resolved"]);
    expect(messages[1]).toBe("resolved WebsiteDown Shop: HTTP 500");
    await expect(state).toContainText(/Up for/);
    await picture(page, "empty-website-up");
  });

  await test.step("the form that made the check changes it", async () => {
    await page.getByRole("button", { name: "Edit", exact: true }).click();
    await page.getByRole("button", { name: "More options" }).click();
    await page.getByRole("textbox", { name: "Text that must appear" }).fill("Welcome");
    await picture(page, "empty-website-edit");
    await save(page);
    await expect(page.getByRole("definition").filter({ hasText: "Welcome" })).toBeVisible();
    site.text = "Sorry";
    await expect.poll(() => messages).toContain("firing WebsiteDown Shop: The text “Welcome” is missing");
  });

  await test.step("commands take the names, and a monitor that is gone keeps its own in the last message", async () => {
    await cluster.cli("monitor", "job", "--name", "Nightly backup");
    expect(await cluster.cli("job", "Nightly backup")).toContain("/ping/");
    await entry(page, "Overview").click();
    messages.length = 0;
    await cluster.cli("monitor", "http", "--remove", "Shop");
    await expect.poll(() => messages).toContain("resolved WebsiteDown Shop is down");
  });

  await entry(page, "Monitors").click();
  await page.getByRole("link", { name: "Add monitor" }).click();
  await expect(page.getByRole("link", { name: /^Website/ })).toBeVisible();
  await picture(page, "empty-add");
  await page.getByRole("link", { name: /^Linux machine/ }).click();
  await page.getByRole("button", { name: "Create a token" }).click();
  const shown = page.getByRole("dialog").locator("pre");
  const home = mkdtempSync(join(tmpdir(), "host-"));
  writeFileSync(join(home, "token"), (await shown.nth(1).textContent()) ?? "", { mode: 0o600 });
  const servers = (await shown.first().textContent())?.split("--server ")[1] ?? "";
  await page.getByRole("button", { name: "Done" }).click();
  const args = ["agent", "--server", servers, "--token-file", "token", "--listen", cluster.hostAt(11), "--name", "web-1"];
  const agent = spawn(process.env.WATCHKEEP_TEST_BIN ?? "", [...args, "--data-dir", join(home, "data")], { cwd: home, stdio: "ignore" });
  try {
    await test.step("the first machine gets a name and a project", async () => {
      await page.getByRole("link", { name: "web-1" }).click();
      await expect(state).toContainText(/Up.*If it goes down, the alert goes to 值班 群/);
      await expect(page.getByRole("link", { name: "Default", exact: true })).toBeVisible();
      await hurryRules(api, "node");
      const machinePage = page.url();
      await page.goto("/projects");
      await page.getByRole("button", { name: "New project" }).click();
      await name.fill("网店");
      await page.getByRole("button", { name: "New department" }).click();
      await name.last().fill("Retail");
      await save(page);
      await expect(page.getByRole("combobox", { name: "Department" })).toHaveValue("Retail");
      await expectAccessible(page);
      await picture(page, "empty-project");
      await save(page);
      await expect(page.getByRole("row", { name: /网店/ })).toContainText("Retail");
      await page.goto(machinePage);
      await page.getByRole("button", { name: "Edit", exact: true }).click();
      await name.fill("Front desk");
      await page.getByRole("combobox", { name: "Project" }).click();
      await page.getByRole("option", { name: "网店" }).click();
      await save(page);
      await expect(page.getByRole("heading", { name: "Front desk", level: 1 })).toBeVisible();
    });

    await test.step("a threshold is entered in the terms of its sentence", async () => {
      const check = page.getByRole("listitem").filter({ hasText: "Disk more than" });
      await expect(check).toContainText(/Disk more than 90% full \(now [\d.]+% on /);
      await picture(page, "empty-machine");
      await check.getByRole("button", { name: "Disk more than 90% full" }).click();
      await expect(page.getByRole("textbox", { name: "Disk more than …% full" })).toBeFocused();
      await page.keyboard.type("0");
      await page.getByRole("combobox", { name: "Limit to" }).click();
      await page.getByRole("option").first().click();
      await expectAccessible(page);
      await picture(page, "empty-threshold");
      await save(page);
      const { items } = await (await api.get("/api/v1/thresholds")).json();
      expect(items[0].spec).toMatchObject({ value: 100, matchers: [expect.stringMatching(/^mountpoint=/)] });
      await expect.poll(() => messages).toContainEqual(expect.stringMatching(/^firing HostDiskAlmostFull Front desk: /));
      await page.goto("/rules?q=HostDiskAlmostFull");
      await page.getByRole("link", { name: "Disk more than 90% full" }).click();
      await expect(page.getByRole("region", { name: "Exceptions" })).toContainText(/Front desk.*< 100/);
      // On a disk that is really over 90% full, the series from before the move to the project counts too, until it is stale.
      await expect(page.getByText(/^[12](firing|pending) now$/).first()).toBeVisible();
      await picture(page, "empty-rule");
    });
  } finally {
    await ended(agent);
    rmSync(home, { recursive: true, force: true });
  }
});

/** A status page through an incident, on three nodes, as a visitor without an account sees it. */
import { put, test } from "./emptyCluster";
import { expect, expectAccessible, expectNoSidewaysScroll, picture, watch } from "./portal";

const PATH = "/public/acme/";
const NOTE = "We are <b>looking</b> into it.";
const LOGO = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 8 8"><circle cx="4" cy="4" r="4" fill="teal"/></svg>';

test.use({ nodes: 3 });

test("a status page follows an incident, shows nothing else, and outlasts two nodes", async ({ page, browser, site, cluster }) => {
  const { api, cli, serve, hostAt } = cluster;
  const origin = `http://${hostAt(1)}:8420`;
  const visitor = await browser.newPage({ baseURL: origin, locale: "en" });
  const problems: string[] = [];
  watch(visitor, origin, (problem) => problems.push(problem));
  const state = (name: string) => visitor.locator("li.service", { hasText: name }).locator(".state");
  const body = async (path: string) => (await visitor.request.get(PATH + path)).text();
  const visitWhenItSays = async (text: string) => {
    await expect.poll(() => body("")).toContain(text);
    await visitor.goto(PATH);
    // Cancels the reload that the page schedules, which could interrupt the next visit.
    await visitor.evaluate("window.stop()");
    for (const path of ["", "?lang=zh", "status.json", "feed.atom", "logo", "icon.svg", "badge.svg?service=Shop"]) {
      const response = await visitor.request.get(PATH + path);
      expect(response.status(), path).toBe(200);
      const all = JSON.stringify(response.headers()) + (await response.text());
      for (const secret of ["internal", "payroll", "admin", "HTTP 500", hostAt(60)]) expect(all, path).not.toContain(secret);
    }
  };
  let status = 200;
  for (const project of ["internal-web", "payroll"]) await put(api, `projects/${project}`, {});
  for (const [name, project, code] of [
    ["internal-shop", "internal-web", () => status],
    ["internal-docs", "internal-web", () => 200],
    ["payroll-app", "payroll", () => 500],
  ] as const) {
    const url = await serve((_, response) => void response.writeHead(code()).end());
    await cli("monitor", "http", url, "--name", name, "--project", project);
  }
  const monitors: { id: string; title: string }[] = JSON.parse(await cli("monitor", "list", "--output", "json")).items;
  const idOf = (name: string) => monitors.find(({ title }) => title === name)?.id;
  const dialog = page.getByRole("dialog");

  await test.step("publish two websites", async () => {
    await page.goto("/monitors");
    for (const name of ["internal-shop", "internal-docs"]) await page.getByRole("checkbox", { name }).check();
    await page.getByRole("button", { name: "Status page" }).click();
    await dialog.getByLabel("Title").fill("Acme");
    await dialog.getByLabel("Heading").fill("Websites");
    await dialog.locator("input[type=file]").setInputFiles({ name: "logo.svg", mimeType: "image/svg+xml", buffer: Buffer.from(LOGO) });
    await expect(dialog.getByRole("img", { name: "Logo" })).toBeVisible();
    for (const name of ["Shop", "Docs"]) {
      const field = dialog.getByLabel(`Public name of internal-${name.toLowerCase()}`);
      await expect(field).toHaveValue("");
      await field.fill(name);
    }
    await dialog.getByRole("group", { name: "internal-docs" }).getByLabel("Show as degraded").check();
    await expectAccessible(page);
    await picture(page, "status-page-form");
    await dialog.getByRole("button", { name: "Publish" }).click();
    await expect(dialog.getByRole("link", { name: "Acme" })).toHaveAttribute("href", origin + PATH);
    const { spec } = await (await api.get("/api/v1/status-pages/acme")).json();
    expect(spec.groups[0].services).toContainEqual({ name: "Shop", monitor: idOf("internal-shop") });
    expect(spec.groups[0].services).toContainEqual({ name: "Docs", monitor: idOf("internal-docs"), degraded_by_alerts: true });
    expect((await visitor.request.get(PATH)).status()).toBe(404);
    await dialog.getByRole("button", { name: "Allow public pages" }).click();
    await visitWhenItSays("All systems operational");
    for (const node of [2, 3]) {
      const url = `http://${hostAt(node)}:8420${PATH}`;
      await expect.poll(async () => (await visitor.request.get(url)).text()).toContain("All systems operational");
    }
  });

  await test.step("moving or removing one names the consequences", async () => {
    for (const [name, text] of [
      ["Move to a project", "Availability, thresholds and maintenance move along."],
      ["Remove", "Will show as unknown on a status page: internal-shop."],
    ] as const) {
      await page.goto("/monitors");
      await page.getByRole("checkbox", { name: "internal-shop" }).check();
      await page.getByRole("region", { name: "Selected monitors" }).getByRole("button", { name: "Edit" }).click();
      await page.getByRole("menuitem", { name }).click();
      await expect(dialog).toContainText(text);
    }
  });

  await test.step("one breaks, and gets a note", async () => {
    status = 500;
    await page.goto("/monitors");
    await page.getByRole("link", { name: "internal-shop" }).click();
    await page.getByRole("button", { name: "Write a note" }).click();
    await dialog.getByRole("textbox", { name: "Note" }).fill(NOTE);
    await expectAccessible(page);
    await dialog.getByRole("button", { name: "Publish" }).click();
    await visitWhenItSays("looking");
    await visitWhenItSays("Shop is down");
    await expect(visitor.getByRole("article")).toContainText(NOTE);
    await expect(state("Docs")).toContainText("Operational");
    for (const colorScheme of ["light", "dark"] as const) {
      for (const width of [375, 1280]) {
        await visitor.emulateMedia({ colorScheme });
        await visitor.setViewportSize({ width, height: 900 });
        await expectAccessible(visitor, { withLayout: true });
        await expectNoSidewaysScroll(visitor);
        await picture(visitor, `status-page-${colorScheme}-${width}`);
      }
    }
    await visitor.setViewportSize({ width: 375, height: 900 });
    await visitor.getByRole("link", { name: "中文" }).click();
    await expect(visitor.locator("#summary")).toContainText("Shop 发生故障");
    await expectNoSidewaysScroll(visitor);
    await picture(visitor, "status-page-zh-375");
    await visitor.setViewportSize({ width: 1280, height: 900 });
  });

  await test.step("it is mended; then one is paused, and one in maintenance", async () => {
    status = 200;
    await visitWhenItSays("All systems operational");
    await page.getByRole("button", { name: "Pause", exact: true }).click();
    await visitWhenItSays("Monitoring of Shop is paused");
    await expect(page.getByText("Last check: never")).toBeHidden();
    expect(JSON.parse(await body("status.json")).state).toBe("paused");
    expect(await body("icon.svg")).not.toContain("#12733f");
    await expect(await api.post("/api/v1/status-pages/acme/notes", { data: { text: "Mended.", status: "resolved" } })).toBeOK();
    await visitWhenItSays("Mended.");
    await expect(visitor.locator("article, li.service")).toContainText(["Mended.", "Shop", NOTE]);
    await expect(state("Shop")).toContainText("Paused");
    const starts = new Date().toISOString().slice(0, 16);
    const covered = [idOf("internal-docs"), idOf("payroll-app")];
    await put(api, "maintenances/internal-patch", { title: "internal patch", monitors: covered, starts, duration: "1h" });
    await visitWhenItSays("Docs is under maintenance");
    await expect(visitor.getByText("In progress")).toBeVisible();
  });

  await test.step("a correction keeps a note that was written meanwhile", async () => {
    await page.goto("/monitors");
    await page.getByRole("button", { name: "Status page" }).click();
    await dialog.getByRole("button", { name: "Edit" }).click();
    await dialog.getByRole("button", { name: "Notes" }).click();
    await dialog.getByRole("textbox", { name: "Resolved" }).fill("Repaired.");
    await expect(await api.post("/api/v1/status-pages/acme/notes", { data: { text: "Meanwhile." } })).toBeOK();
    await dialog.getByRole("button", { name: "Publish" }).click();
    await visitWhenItSays("Repaired.");
    await expect(visitor.getByRole("article")).toContainText(["Meanwhile.", "Repaired.", NOTE]);
  });

  await test.step("all actions of a selection fit on a phone", async () => {
    await page.setViewportSize({ width: 375, height: 740 });
    await page.goto("/monitors");
    await page.getByRole("checkbox", { name: "internal-shop" }).check();
    await expect(page.getByRole("region", { name: "Selected monitors" }).getByText("Silence")).toBeInViewport();
  });

  await test.step("the last node still serves it", async () => {
    await page.close();
    for (const node of [1, 2]) await site.powerOff(node);
    const write = await api.put("/api/v1/projects/late", { data: { spec: {} } });
    expect(write.status(), "without a quorum").toBe(503);
    await visitWhenItSays("looking");
    await expect(visitor.getByRole("heading", { level: 1 })).toHaveText("Acme");
    await expect(visitor.locator("li.service")).toHaveCount(2);
    await picture(visitor, "status-page-one-node");
  });
  await visitor.close();
  expect(problems).toEqual([]);
});

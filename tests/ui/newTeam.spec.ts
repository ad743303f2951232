/** An empty cluster for the people who come after its administrator. */
import type { Page } from "@playwright/test";
import { eachAccount, expectNoRefusal } from "./crawl";
import { hurryRules, put, test } from "./emptyCluster";
import { counting, pointer } from "./hand";
import { mailServer } from "./mailServer";
import { expect, expectAccessible, expectLoaded, expectNoSidewaysScroll, picture, save, watch } from "./portal";

for (const { account, title, details } of eachAccount(["developer"])) {
  test(`nothing that an empty cluster offers to ${title} is refused`, details, async ({ browser, cluster, page }) => {
    test.setTimeout(900_000);
    if (account.isConfined) await put(cluster.api, "projects/shop", {});
    await expectNoRefusal(browser, cluster.api, page.url(), account, "shop");
  });
}

/** Works in the dialog on top, or else on the page. */
function controls(page: Page) {
  const hand = pointer(page);
  const field = (role: "textbox" | "combobox", name: string) => page.getByRole(role, { name, exact: true }).last();
  return {
    visit: (name: string) => hand.visit(name, ""),
    press: (name: string | RegExp) => page.getByRole("button", { name, exact: true }).or(page.getByRole("link", { name, exact: true })).last().click(),
    type: (name: string, text: string) => hand.fill(field("textbox", name).or(field("combobox", name)).last(), text),
    choose: (name: string, option: string, typed = "") => hand.choose(field("combobox", name), typed, page.getByRole("option", { name: option }).first()),
    look: async (name: string) => {
      await expectLoaded(page);
      await expectAccessible(page);
      await expectNoSidewaysScroll(page);
      await picture(page, `team-${name}`);
    },
  };
}

/** Returns the password. Without a role, they are a viewer. */
async function addPerson(page: Page, name: string, role?: string) {
  const { press, type, choose, look } = controls(page);
  await press("Add person");
  await type("Name", name);
  await type("Email address", `${name.toLowerCase()}@shop.example`);
  await page.getByRole("checkbox", { name: "Create a sign-in" }).check();
  if (role) await choose("Role", role);
  await choose("Projects", "Shop");
  await page.keyboard.press("Tab");
  await look("person");
  await press("Save");
  const password = await page.getByRole("dialog").locator("pre").innerText();
  await press("Done");
  return password;
}

test("a developer's alert reaches the person on call, and then the manager", async ({ page, browser, cluster }) => {
  const [mailHost, origin] = [cluster.hostAt(25), new URL(page.url()).origin];
  const mails = await mailServer(mailHost, 2525);
  const subjects = (name: string) => mails.filter(({ to }) => to === `${name}@shop.example`).map(({ subject }) => subject);
  const service = { status: 200, waiting: 0 };
  const url = await cluster.serve((_, response) => response.writeHead(service.status, { "Content-Type": "text/plain" }).end(`orders_waiting ${service.waiting}\n`));
  const address = new URL(url).host;
  // Only because both are on loopback.
  await cluster.cli("settings", "set", `outgoing.allow=${mailHost}:2525,${address}`);

  const [problems, passwords]: [string[], Record<string, string>] = [[], {}];
  const signIn = async (user: string, options = {}) => {
    const own = await (await browser.newContext(options)).newPage();
    watch(own, origin, (problem) => problems.push(problem));
    const counts = await counting(own);
    await own.goto("/");
    await own.getByLabel("Username").fill(user);
    await own.getByLabel("Password", { exact: true }).fill(passwords[user] ?? "");
    await own.keyboard.press("Enter");
    await expect(own.getByRole("heading", { name: "Overview", level: 1 })).toBeVisible();
    return { own, counts, ...controls(own) };
  };
  const clicks: Record<string, number> = {};

  await test.step("the admin sets up mail and a project, and invites three people", async () => {
    const counts = await counting(page);
    await page.reload();
    const { visit, press, type, choose, look } = controls(page);
    await press("Choose recipients");
    await press("Mail");
    await type("Name", "Ops mail");
    await type("To", "ops@shop.example");
    await type("Mail server", mailHost);
    await choose("Encryption", "None");
    await type("Port", "2525");
    await type("Sender", "watchkeep@shop.example");
    await save(page);
    await press("New project");
    await type("Name", "Shop");
    await save(page);
    await visit("Notifications");
    await visit("People");
    passwords.developer = await addPerson(page, "Developer", "Developer");
    await addPerson(page, "Colleague", "Developer");
    passwords.manager = await addPerson(page, "Manager");
    await look("people");
    clicks.admin = (await counts()).pointer;
  });

  const developer = await signIn("developer");
  await test.step("the developer adds a service with its recipients, and a rule", async () => {
    const { own, counts, visit, press, type, choose, look } = developer;
    await look("developer-empty");
    await visit("Monitors");
    await press("Add monitor");
    await look("developer-tiles");
    await press(/^Metrics endpoint/);
    await type("Addresses", address);
    await own.keyboard.press("Enter");
    await press("Add rotation");
    await expect(own.getByRole("combobox", { name: "People" })).toBeVisible();
    await type("Name", "Shop on call");
    await choose("People", "Developer");
    await choose("People", "Colleague");
    await own.keyboard.press("Tab");
    await save(own);
    await type("Minutes to acknowledge", "1");
    await choose("then notify", "Manager");
    await own.keyboard.press("Tab");
    await look("developer-service");
    await save(own);
    await expect(own.getByRole("row").filter({ hasText: address })).toContainText(/Up.*Shop on call/);
    await press(address);
    await look("developer-monitor");
    // A node reads the names of metrics only now and then.
    const metrics = async () => (await own.request.get("/api/v1/rules/metrics?q=orders")).text();
    await expect.poll(metrics).toContain("orders_waiting");
    await pointer(own).pick(own.getByRole("button", { name: "More", exact: true }), "New rule");
    await choose("Metric", "orders_waiting", "orders_waiting");
    await type("Number", "5");
    await type("For at least", "0s");
    await own.keyboard.press("Tab");
    await look("developer-rule");
    await save(own);
    await expect(own.getByRole("heading", { name: "OrdersWaiting", level: 1 })).toBeVisible();
    clicks.developer = (await counts()).pointer;
  });

  const manager = await signIn("manager", { viewport: { width: 390, height: 844 } });
  await test.step("nobody acknowledges, so the manager gets it", async () => {
    service.waiting = 9;
    const alert = [expect.stringContaining("OrdersWaiting")];
    await expect.poll(() => [...subjects("developer"), ...subjects("colleague")]).toEqual(alert);
    expect(subjects("manager")).toEqual([]);
    await manager.press("Mail me");
    await manager.own.getByRole("radio", { name: "All critical alerts" }).check();
    await manager.look("manager-mail-me");
    await manager.press("Save");
    await expect(manager.own.getByText("Your mail settings were saved")).toBeVisible();
    clicks.manager = (await manager.counts()).pointer;
    await expect.poll(() => subjects("manager")).toEqual(alert);
    expect(mails.filter(({ subject }) => subject.includes("OrdersWaiting"))).toHaveLength(2);
  });

  await test.step("the manager is mailed an outage, and sees what is down", async () => {
    const { own, visit, press, type } = developer;
    await visit("Monitors");
    await press("Add monitor");
    await press(/^Website/);
    await type("Addresses", url);
    await type("Name", "Checkout");
    await save(own);
    await hurryRules(cluster.api, "http");
    service.status = 500;
    await expect.poll(() => subjects("manager")).toContainEqual(expect.stringContaining("Checkout: HTTP 500"));
    await expect.poll(() => subjects("ops")).toContainEqual(expect.stringContaining("Checkout: HTTP 500"));
    await expect(manager.own.getByRole("main")).toContainText(/Checkout.*HTTP 500/);
    await manager.look("manager-outage");
    await visit("Overview");
    await press(/^Notify me/);
    await press(/^A website is down/);
    await expect(own.getByRole("dialog").last()).toContainText("Already watched by WebsiteDown");
    await developer.look("developer-notify-me");
  });

  await test.step("the manager, a viewer, has no check boxes in the list of monitors", async () => {
    for (const person of [developer, manager]) {
      await person.own.goto("/monitors");
      const row = person.own.getByRole("row").filter({ hasText: "Checkout" });
      await expect(row).toBeVisible();
      await expect(row.getByRole("checkbox")).toHaveCount(person === manager ? 0 : 1);
    }
  });

  console.log("clicks", clicks);
  for (const { own } of [developer, manager]) await own.context().close();
  expect(problems).toEqual([]);
});

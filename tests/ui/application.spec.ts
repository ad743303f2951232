/** A confined developer goes from the URL of a service to its first mail, without PromQL. */
import { hurryRules, put, test } from "./emptyCluster";
import { counting, pointer } from "./hand";
import { mailServer } from "./mailServer";
import { expect, expectAccessible, expectLoaded, expectNoSidewaysScroll, LONG, picture, save, watch } from "./portal";

const started = Date.now();

/** Ten requests a second, of which 35 % fail, all at `/orders`. */
function metrics(): string {
  const count = (share: number) => Math.floor(((Date.now() - started) / 100) * share);
  return [
    `http_requests_total{handler="/items",code="200"} ${count(0.65)}`,
    `http_requests_total{handler="/orders",code="500"} ${count(0.35)}`,
    `pay_requests_total{code="200"} ${count(0.1)}`,
    `process_start_time_seconds ${started / 1000}`,
    "",
  ].join("\n");
}

test("from a URL to the first mail in six clicks", LONG, async ({ page: admin, browser, cluster }) => {
  test.setTimeout(600_000);
  const mailHost = cluster.hostAt(25);
  const origin = new URL(admin.url()).origin;
  const mails = await mailServer(mailHost, 2525);
  const server = await cluster.serve((request, response) => {
    const status = request.headers.authorization === `Basic ${btoa("ann:s3cret")}` ? 200 : 401;
    response.writeHead(status, { "Content-Type": "text/plain" }).end(metrics());
  });
  // Only because both are on loopback.
  await cluster.cli("settings", "set", `outgoing.allow=${mailHost}:2525,${new URL(server).host}`);
  await put(cluster.api, "projects/shop", {});
  await put(cluster.api, "channels/mail", { type: "mail", host: mailHost, port: 2525, tls: "none", from: "watchkeep@shop.example" });
  await put(cluster.api, "users/developer", { role: "developer", scope: ['project="shop"'] });
  await put(cluster.api, "contacts/developer", { title: "Developer", user: "developer", mail: "developer@shop.example" });
  const { password } = await (await cluster.api.post("/api/v1/users/developer/password", { data: {} })).json();

  const page = await (await browser.newContext()).newPage();
  const problems: string[] = [];
  watch(page, origin, (problem) => problems.push(problem));
  const counts = await counting(page);
  const hand = pointer(page);
  const look = async (name: string) => {
    await expectLoaded(page);
    await expectAccessible(page);
    await expectNoSidewaysScroll(page);
    await picture(page, `application-${name}`);
  };
  await page.request.post("/api/v1/session", { data: { user: "developer", password }, headers: { "X-WK-Request": "1", Origin: origin } });
  await page.goto("/monitors");

  await page.getByRole("link", { name: "Add monitor" }).first().click();
  await page.getByRole("link", { name: /^Metrics endpoint/ }).click();
  const form = page.getByRole("dialog", { name: "Add metrics endpoint" });
  await expect(form.getByRole("combobox", { name: "Addresses" })).toBeFocused();
  await hand.fill(form.getByRole("combobox", { name: "Addresses" }), `${server.replace("://", "://ann:s3cret@")}cart/stats`);
  await page.keyboard.press("Enter");
  await expect(form).not.toContainText("s3cret");
  // The test is optional, so it is not among the clicks.
  await form.getByRole("button", { name: "Test", exact: true }).press("Enter");
  await expect(form.getByRole("status")).toContainText(/^4 series.*http_requests_total/);
  await look("form");
  await hand.choose(form.getByRole("combobox", { name: "Who gets this?" }), "", page.getByRole("option", { name: "Developer" }).first());
  await page.keyboard.press("Tab");
  await save(page);
  expect((await counts()).pointer).toBeLessThanOrEqual(6);

  await hurryRules(cluster.api, "requests");
  await expect.poll(() => mails.map(({ to, text }) => `${to} ${text}`), { timeout: 240_000 }).toEqual([expect.stringMatching(/^developer@.*35% of \d+ requests.*\/orders/s)]);
  const row = page.getByRole("row").filter({ hasText: "/cart/stats" });
  await expect(row).toContainText(/Degraded.*35% failed/);
  await look("list");
  await page.goto("/projects/shop");
  await expect(page.getByRole("region", { name: "Services" })).toContainText("35% failed");
  await look("project");
  await page.getByRole("region", { name: "Services" }).getByRole("link").click();
  await expect(page.getByRole("row", { name: /\/orders/ })).toContainText("100");
  await look("page");

  await page.getByRole("checkbox", { name: "Alert when traffic stops" }).click();
  await expect(page.getByRole("checkbox", { name: "Alert when traffic stops" })).toBeChecked();
  await page.getByLabel("Metric that counts requests").selectOption("pay_requests_total");
  await expect(page.getByText("All, from pay_requests_total")).toBeVisible();
  await look("choices");
  await page.getByLabel("Metric that counts requests").selectOption("Chosen automatically");
  await expect(page.getByText("All, from http_requests_total")).toBeVisible();

  await page.getByRole("figure", { name: "Failed requests" }).getByRole("link", { name: "Alert on this graph" }).click();
  await expect(page.getByRole("heading", { name: "New rule", level: 1 })).toBeVisible();
  expect(new URL(page.url()).searchParams.get("expr")).toContain("/cart/stats");
  await look("rule");
  expect(problems).toEqual([]);
});

import { readFileSync } from "node:fs";
import { expect, expectAccessible, LONG, picture, readyFile, test } from "./portal";

test("a node that stops answering is named, with its age, and the page recovers", async ({ page, tolerated }) => {
  tolerated.push(/ERR_FAILED|ERR_CONNECTION|Failed to load resource/);
  await page.goto("/targets");
  await expect(page.getByText("Live", { exact: true })).toBeVisible();
  const rows = page.getByRole("table").getByRole("row");
  await expect(rows.nth(1)).toBeVisible();
  const before = await rows.count();

  await page.route("**/api/**", (route) => route.abort());
  // The open stream is not a request any more: a reload of the stream is forced by hiding the tab.
  await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  const banner = page.getByRole("alert").filter({ hasText: "This node has stopped responding" });
  await expect(banner).toBeVisible();
  await expect(page.getByText("Not live")).toBeVisible();
  await expect(page.getByText("The node is not responding.").first()).toBeVisible();
  expect(await rows.count()).toBe(before);
  await expectAccessible(page);
  await picture(page, "connection-lost");

  // Pressed while it still fails: once the node answers, the page may be quicker than a press.
  const tried = page.waitForRequest("**/api/**");
  await banner.getByRole("button", { name: "Try again" }).click();
  await tried;
  await expect(banner).toBeVisible();
  await page.unroute("**/api/**");
  await expect(banner).toBeHidden();
  await expect(page.getByText("Live", { exact: true })).toBeVisible();
});

// How soon it is told is tested with the page's clock, in api/live.test.ts.
test("a node that freezes is told, with another that shows the same page", LONG, async ({ browser, place }) => {
  test.skip(readyFile() === undefined, "needs the demo, whose processes it may stop");
  const { nodes } = JSON.parse(readFileSync(readyFile() ?? "", "utf8"));
  const frozen = nodes.at(-1) as { url: string; pid: number };
  const context = await browser.newContext({ baseURL: frozen.url });
  const page = await context.newPage();
  try {
    await page.goto("/targets?state=up");
    await page.getByLabel("User").fill(place.user);
    await page.getByRole("textbox", { name: "Password" }).fill(place.password);
    // It has to know the others before it needs them.
    const members = page.waitForResponse(/\/api\/v1\/members/);
    await page.keyboard.press("Enter");
    await members;
    await expect(page.getByText("Live", { exact: true })).toBeVisible();
    await expect(page.getByRole("table").getByRole("row").nth(1)).toBeVisible();

    const banner = page.getByRole("alert").filter({ hasText: "This node has stopped responding" });
    process.kill(frozen.pid, "SIGSTOP");
    await expect(banner).toBeVisible();
    await expect(page.getByText("Not live")).toBeVisible();
    const other = banner.getByRole("link", { name: /instead$/ }).first();
    const there = new URL((await other.getAttribute("href")) ?? "");
    expect(nodes.map(({ url }: { url: string }) => new URL(url).origin)).toContain(there.origin);
    expect(there.origin).not.toBe(new URL(frozen.url).origin);
    expect(there.pathname + there.search).toBe("/targets?state=up");
    await picture(page, "connection-frozen");

    process.kill(frozen.pid, "SIGCONT");
    await expect(banner).toBeHidden();
    await expect(page.getByText("Live", { exact: true })).toBeVisible();
  } finally {
    process.kill(frozen.pid, "SIGCONT");
    await context.close();
  }
});

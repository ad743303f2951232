/** The first minute, and the ways from a wish to an alert that arrives: every click counts. */
import type { APIRequestContext, Page } from "@playwright/test";
import { counting } from "./hand";
import { cleanUp, expect, expectAccessible, expectNoSidewaysScroll, LONG, picture, test } from "./portal";

const SERVER = "ui-first-server";
const ADDRESS = "ops@shop.example";

/** What a test declared; gone after it, the last first. */
const declared: string[] = [];
/** The settings as they were before a test changed them. */
let settings: Record<string, unknown> | undefined;

cleanUp(async (api) => {
  for (const path of declared.splice(0).reverse()) await api.delete(`/api/v1/${path}`);
  if (settings) await put(api, "settings/default", settings);
  settings = undefined;
  await say(api, { closed: false, arrived: false });
});

async function put(api: APIRequestContext, path: string, spec: object) {
  const answer = await api.put(`/api/v1/${path}`, { data: { spec } });
  expect(answer.ok(), await answer.text()).toBe(true);
}

/** What no object says of the first steps. */
async function say(api: APIRequestContext, step: { closed?: boolean; arrived?: boolean }) {
  const answer = await api.post("/api/v1/first-steps", { data: step });
  expect(answer.ok(), await answer.text()).toBe(true);
}

/** Its settings, which are put back after the test. */
async function keepSettings(api: APIRequestContext): Promise<Record<string, unknown>> {
  const { spec } = await (await api.get("/api/v1/settings/default")).json();
  settings = spec;
  return spec;
}

/** Disks are measured, and somebody has set up mail. */
async function prepare(api: APIRequestContext) {
  const known = async () => {
    const answer = await api.get("/api/v1/rules/metrics?q=node_filesystem_avail_bytes");
    return (await answer.json()).items.length;
  };
  await expect.poll(known).toBeGreaterThan(0);
  declared.push(`channels/${SERVER}`);
  const server = { type: "mail", host: "127.0.0.25", from: "watchkeep@shop.example", to: [ADDRESS] };
  await put(api, `channels/${SERVER}`, server);
}

const firstSteps = (page: Page) => page.getByRole("heading", { name: "First steps", level: 2 });

test("a disk that fills up is told to me after three clicks, and that is one change", async ({ page, api, place }) => {
  await prepare(api);
  const me = place.user;
  const made = [
    `receivers/${me}`,
    "rule-groups/notify-me",
    `routes/${me}-diskspacelow`,
  ];
  declared.push(`contacts/${me}`, ...made);
  const counts = await counting(page);
  await page.goto("/");
  await page.getByRole("button", { name: "Notify me…" }).click();
  const wishes = page.getByRole("dialog", { name: "Notify me when…" });
  const disk = wishes.getByRole("button", { name: /^A disk fills up/ });
  const address = wishes.getByRole("textbox", { name: "Your email address" });
  await expect(address).toBeFocused();
  await expectAccessible(page);
  await picture(page, "first-wishes");
  await page.keyboard.type(ADDRESS);
  await disk.click();
  const review = page.getByRole("dialog", { name: "A disk fills up" });
  await expect(review.getByText("Rule DiskSpaceLow will be added.")).toBeVisible();
  await expect(review.getByText(/^Will be notified: \S/)).toBeVisible();
  await expectAccessible(page);
  await picture(page, "first-wish-review");
  await review.getByRole("button", { name: "Apply" }).click();
  await expect(page.getByText(/^A disk fills up: .+ will be notified/)).toBeVisible();
  const { pointer } = await counts();
  console.log(`clicks: notify me when a disk fills ${pointer}`);
  expect(pointer).toBe(3);
  for (const path of made) expect((await api.get(`/api/v1/${path}`)).status(), path).toBe(200);
  expect((await (await api.get(`/api/v1/receivers/${me}`)).json()).spec.contacts).toEqual([me]);

  // Whoever asks again hears that it is so, and is not asked for the address.
  await page.getByRole("button", { name: "Notify me…" }).click();
  await expect(disk).toBeVisible();
  await expect(address).toBeHidden();
  await disk.click();
  await expect(wishes.getByText("Nothing to do: DiskSpaceLow already notifies")).toBeVisible();
  await page.keyboard.press("Escape");
  await expect(wishes).toBeHidden();

  await page.getByRole("button", { name: "Undo" }).click();
  await expect(page.getByText(/^Undone: A disk fills up/)).toBeVisible();
  for (const path of made) expect((await api.get(`/api/v1/${path}`)).status(), path).toBe(404);
});

test.describe("on a phone, in the dark, in Chinese", () => {
  test.use({ colorScheme: "dark", viewport: { width: 360, height: 800 }, locale: "zh-CN" });

  for (const [where, path] of [
    ["the overview", "/"],
    ["a target", "/targets/sample-host-1"],
  ] as const) {
    test(`wishes fit ${where}`, LONG, async ({ page, api }) => {
      await prepare(api);
      await page.goto(path);
      await page.getByRole("button", { name: "通知我…" }).click();
      const wishes = page.getByRole("group", { name: "当出现以下情况时" });
      await expect(wishes.getByRole("button", { name: /^磁盘将满/ })).toBeVisible();
      await expectNoSidewaysScroll(page);
      await expectAccessible(page);
      await picture(page, `first-wishes-phone-${path === "/" ? "overview" : "target"}`);
    });
  }
});

test("what is left of the first steps takes a click each, and the list goes with the last", LONG, async ({ page, api }) => {
  const { site, ...unnamed } = await keepSettings(api);
  await put(api, "settings/default", unnamed);
  const account = `first-${Date.now().toString(36)}`;
  declared.push(`users/${account}`);
  const counts = await counting(page);
  const step = (name: string) => page.getByRole("listitem").filter({ hasText: name });
  const isDone = (name: string) => expect(step(name).getByRole("img", { name: "Done" })).toBeVisible();
  await page.goto("/");
  await expect(firstSteps(page)).toBeVisible();
  await isDone("Add the first monitor");
  await isDone("Choose who is notified");
  await expectAccessible(page);
  await picture(page, "first-steps");

  await page.getByRole("button", { name: "Enter a name" }).click();
  await expect(page.getByRole("textbox", { name: "Name of the site" })).toBeFocused();
  await page.keyboard.type(String(site));
  await page.keyboard.press("Enter");
  await isDone("Name this site");

  await page.getByRole("button", { name: /^Send a test through / }).click();
  const result = page.getByRole("dialog", { name: /^Test of / });
  await expect(result.getByText(/ accepted it\./).first()).toBeVisible();
  await page.keyboard.press("Escape");
  await expect(result).toBeHidden();
  await page.getByRole("button", { name: "I got it" }).click();
  await isDone("Receive a test message");

  await page.getByRole("button", { name: "Add an administrator" }).click();
  const form = page.getByRole("dialog", { name: "New account" });
  await expect(form.getByRole("textbox", { name: "Name", exact: true })).toBeFocused();
  await page.keyboard.type(account);
  await page.keyboard.press("Enter");
  // The password is there until somebody has taken it, although nothing else is left to do.
  await expect(form.getByText(`The account ${account} was created.`)).toBeVisible();
  expect((await (await api.get("/api/v1/first-steps")).json()).open).toBe(false);
  await expect(form.getByRole("button", { name: "Done" })).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(form).toBeHidden();
  await expect(firstSteps(page)).toBeHidden();
  const { pointer } = await counts();
  console.log(`clicks: a name, a test message and a second administrator ${pointer}`);
  expect(pointer).toBe(4);
});

test("hidden first steps are hidden in every browser, until that is undone", LONG, async ({ page, browser, signedIn, place }) => {
  await page.goto("/");
  await page.getByRole("button", { name: "Hide for everyone" }).click();
  await expect(firstSteps(page)).toBeHidden();

  const other = await browser.newContext({ storageState: signedIn, baseURL: place.url });
  const elsewhere = await other.newPage();
  const asked = elsewhere.waitForResponse((answer) => answer.url().endsWith("/api/v1/first-steps"));
  await elsewhere.goto("/");
  expect((await (await asked).json()).open).toBe(false);
  await expect(elsewhere.getByRole("heading", { name: "Needs attention" })).toBeVisible();
  await expect(firstSteps(elsewhere)).toBeHidden();
  await other.close();

  await page.getByRole("button", { name: "Undo" }).click();
  await expect(firstSteps(page)).toBeVisible();
});

test("managers are sent a summary every morning, where somebody says so", LONG, async ({ page, api }) => {
  await keepSettings(api);
  await page.goto("/report");
  await page.getByRole("button", { name: "Daily summary…" }).click();
  const form = page.getByRole("dialog", { name: "Daily summary" });
  await form.getByRole("combobox", { name: "Send to" }).click();
  await page.getByRole("option", { name: "Team Retail" }).click();
  await expectAccessible(page);
  await picture(page, "first-daily-summary");
  await form.getByRole("button", { name: "Save", exact: true }).click();
  await expect(page.getByText("The daily summary was changed.")).toBeVisible();
  const { spec } = await (await api.get("/api/v1/settings/default")).json();
  expect(spec.daily_summary).toMatchObject({ receiver: "team-retail", time: "08:00", location: "UTC" });
});

test("a monthly report is scheduled on the report's page, and one is sent at once", async ({ page, api }) => {
  await keepSettings(api);
  await page.goto("/report");
  await page.getByRole("button", { name: "Send regularly…" }).click();
  const form = page.getByRole("dialog", { name: "Scheduled reports" });
  await form.getByRole("combobox", { name: "Send to" }).click();
  await page.getByRole("option", { name: "Team Retail" }).click();
  await form.getByLabel("How often").selectOption("monthly");
  await form.getByRole("button", { name: "Send one now" }).click();
  await expect(form.getByText("The report is being sent.")).toBeVisible();
  await expectAccessible(page);
  await picture(page, "report-schedule");
  await form.getByRole("button", { name: "Save", exact: true }).click();
  await expect(page.getByText("The scheduled reports were saved.")).toBeVisible();
  const { spec } = await (await api.get("/api/v1/settings/default")).json();
  expect(spec.reports).toMatchObject([{ receiver: "team-retail", schedule: "monthly", location: "UTC" }]);
});

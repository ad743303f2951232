/** Being on call: the week of a rotation, a day that changes hands, and who gets the alert. */
import type { APIRequestContext } from "@playwright/test";
import { lookAt } from "./looks";
import { cleanUp, expect, expectAccessible, expectNoSidewaysScroll, LONG, picture, save, test } from "./portal";

/** What a test declared; gone after it, the last first. */
const declared: [string, string][] = [];
cleanUp(async (api) => {
  for (const [plural, name] of declared.splice(0).reverse()) await api.delete(`/api/v1/${plural}/${name}`);
});

async function put(api: APIRequestContext, plural: string, name: string, spec: object) {
  const made = await api.put(`/api/v1/${plural}/${name}`, { data: { spec } });
  expect(made.ok(), await made.text()).toBe(true);
  declared.push([plural, name]);
}

interface Nights {
  name: string;
  ann: string;
  bo: string;
}

/** A rotation in which Ann has this week and Bo the next one, handed over at midnight. */
async function nights(api: APIRequestContext, url = "https://127.0.0.25/hook"): Promise<Nights> {
  const name = `nights-${Date.now().toString(36)}`;
  const [ann, bo] = [`Ann ${name}`, `Bo ${name}`];
  await put(api, "channels", name, { type: "webhook", url });
  await put(api, "contacts", `ann-${name}`, { title: ann, channels: [name] });
  await put(api, "contacts", `bo-${name}`, { title: bo, channels: [name] });
  const contacts = [`ann-${name}`, `bo-${name}`];
  await put(api, "rotations", name, { contacts, starts: monday(), handover: "00:00" });
  return { name, ann, bo };
}

function monday(): string {
  const day = new Date();
  day.setUTCDate(day.getUTCDate() - ((day.getUTCDay() + 6) % 7));
  return day.toISOString().slice(0, 10);
}

const week = async (api: APIRequestContext) => {
  await nights(api);
  return "/on-call";
};

lookAt([
  { name: "on-call", path: week, en: "On call", zh: "值班" },
  { name: "rotation-new", path: "/on-call/new", en: "On call", zh: "值班", drawer: true, isDefault: true },
]);

test.describe("on a phone", () => {
  test.use({ viewport: { width: 390, height: 844 } });

  test("a day changes hands in two taps, and back", async ({ page, api }) => {
    const { name, ann, bo } = await nights(api);
    const swaps = async () => (await (await api.get(`/api/v1/rotations/${name}`)).json()).spec.swaps ?? [];
    await page.goto("/on-call");
    await expect(page.getByText(`${ann} is on call`)).toBeVisible();
    const days = page.getByRole("list", { name: `Week of ${name}` }).getByRole("listitem");
    await expect(days).toHaveCount(7);
    await expect(days.filter({ hasText: ann })).toHaveCount(7);

    await page.getByRole("button", { name: `Swap Sunday of ${ann}` }).click();
    await page.getByRole("menuitem", { name: bo }).click();
    await expect(page.getByText(`${bo} takes Sunday.`)).toBeVisible();
    await expect(days.nth(6)).toContainText(`instead of ${ann}`);
    expect(await swaps()).toMatchObject([{ contact: `bo-${name}` }]);
    await expectNoSidewaysScroll(page);
    await expectAccessible(page);
    await picture(page, "on-call-swapped-phone");

    await page.getByRole("button", { name: "Undo" }).click();
    await expect(days.filter({ hasText: ann })).toHaveCount(7);
    await expect(days.nth(6)).not.toContainText(bo);
    expect(await swaps()).toEqual([]);
  });

  test("one's own page says when one is on call", LONG, async ({ page, api, place }) => {
    const name = `own-${Date.now().toString(36)}`;
    await put(api, "contacts", place.user, {});
    await put(api, "rotations", name, { contacts: [place.user], starts: monday() });
    await page.goto("/account");
    await expect(page.getByRole("heading", { name: "On call in the next six weeks" })).toBeVisible();
    await expect(page.getByRole("listitem").filter({ hasText: name })).toHaveCount(1);
    await expectNoSidewaysScroll(page);
    await expectAccessible(page);
  });
});

test("whoever is on call is named beforehand, and gets the alert", LONG, async ({ page, api, place, request }) => {
  test.skip(place.inbox === undefined, "only the demo shows what was delivered");
  const stem = `Duty${Date.now().toString(36)}`;
  const hook = stem.toLowerCase();
  const { name, ann, bo } = await nights(api, `${place.inbox}/hook/${hook}`);
  await put(api, "receivers", hook, { rotation: name });
  await put(api, "routes", hook, { receiver: hook, matchers: [`alertname="${stem}"`], order: -10 });
  await page.goto("/routes");
  await page.getByRole("combobox", { name: "Other labels" }).fill(`alertname=${stem}`);
  await page.keyboard.press("Enter");
  await expect(page.getByText(`On call: ${ann}`)).toBeVisible();
  await expectAccessible(page);
  await picture(page, "routes-on-call");

  const rules = [{ alert: stem, expr: "vector(1) > 0", labels: { severity: "critical" } }];
  await put(api, "rule-groups", hook, { project: "base", rules });
  const told = async () => {
    const { messages } = await (await request.get(`${place.inbox}/messages?after=0`)).json();
    return messages.some(({ receiver }: { receiver: string }) => receiver === hook);
  };
  await expect.poll(told).toBe(true);
  await page.goto(`/notifications?receiver=${hook}`);
  await page.getByRole("link", { name: stem }).first().click();
  const receipt = page.getByRole("dialog");
  await expect(receipt.getByText(ann, { exact: true })).toBeVisible();
  await expect(receipt.getByText(`${bo} (not on call)`)).toBeVisible();
  await expectAccessible(page);
  await picture(page, "receipt-on-call");
});

test("an unused rotation says so, and one dialog sends a project's alerts there", async ({ page, api }) => {
  const { name, bo } = await nights(api);
  await put(api, "projects", name, {});
  await page.goto("/on-call");
  const card = page.getByRole("heading", { name, exact: true }).locator("../..");
  await card.getByRole("button", { name: "Send alerts here" }).click();
  await page.getByRole("combobox", { name: "Alerts of" }).click();
  await page.getByRole("option", { name, exact: true }).click();
  await page.getByRole("combobox", { name: "then notify" }).click();
  await page.getByRole("option", { name: bo }).click();
  await expectAccessible(page);
  await picture(page, "who-gets-this");
  await save(page);
  await expect(page.getByRole("dialog")).toHaveCount(0);
  await expect(card.getByText("No alerts go here yet.")).toBeHidden();
  await page.getByRole("link", { name: "Who is notified" }).click();
  await expect(page.getByText(`${name}; after 10 minutes without acknowledgement, ${bo}`)).toBeVisible();
});

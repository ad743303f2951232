/** Who has an alert: taken on a phone, on its page and by the link in the message about it. */
import type { APIRequestContext } from "@playwright/test";
import { cleanUp, expect, expectAccessible, expectNoSidewaysScroll, picture, test } from "./portal";

/** What a test declared; gone after it, the last first. */
const declared: [string, string][] = [];
cleanUp(async (api) => {
  for (const [plural, name] of declared.splice(0).reverse()) await api.delete(`/api/v1/${plural}/${name}`);
});

async function put(api: APIRequestContext, plural: string, kind: string, name: string, spec: object) {
  const made = await api.put(`/api/v1/${plural}/${name}`, { data: { kind, name, spec } });
  expect(made.ok(), await made.text()).toBe(true);
  declared.push([plural, name]);
}

/** An alert that fires from now on; its fingerprint. */
async function fires(api: APIRequestContext, name: string): Promise<string> {
  const rules = [{ alert: name, expr: "vector(1) > 0", labels: { severity: "critical" } }];
  await put(api, "rule-groups", "rule-group", name.toLowerCase(), { project: "base", rules });
  const look = async () => (await (await api.get(`/api/v1/alerts?state=firing&q=${name}`)).json()).items[0];
  await expect.poll(look).toBeDefined();
  return (await look()).fingerprint;
}

const holder = async (api: APIRequestContext, fingerprint: string) =>
  (await (await api.get(`/api/v1/alerts/${fingerprint}`)).json()).acknowledged;

test.use({ viewport: { width: 390, height: 844 }, hasTouch: true });

test("an alert is taken, commented and given back on its page", async ({ page, api, place }) => {
  const name = `Care${Date.now().toString(36)}`;
  const fingerprint = await fires(api, name);
  await page.goto(`/alerts/${fingerprint}`);
  const alert = page.getByRole("dialog", { name });
  await expect(alert.getByText("Nobody is handling this alert.")).toBeVisible();
  const take = alert.getByRole("button", { name: "Acknowledge" });
  await expect(take).toBeInViewport();
  await picture(page, "alert-nobodys-phone");
  await take.click();
  await expect(alert.getByText("You are handling this alert", { exact: true })).toBeVisible();
  expect((await holder(api, fingerprint)).by).toBe(place.user);
  await expectNoSidewaysScroll(page);
  await expectAccessible(page);
  await picture(page, "alert-taken-phone");

  const words = "The disk is being exchanged.";
  await alert.getByRole("textbox", { name: "Comment" }).fill(words);
  await alert.getByRole("button", { name: "Add comment" }).click();
  await expect(alert.getByRole("listitem").filter({ hasText: words })).toBeVisible();
  await page.goto(`/alerts?q=${name}&acknowledged=true`);
  await expect(page.getByRole("link", { name })).toBeVisible();
  await expectNoSidewaysScroll(page);
  await expectAccessible(page);
  await picture(page, "alerts-taken-phone");
  await page.getByRole("link", { name }).click();
  await alert.getByRole("button", { name: "Unacknowledge" }).click();
  await expect(alert.getByText("Nobody is handling this alert.")).toBeVisible();
});

test.describe("without signing in", () => {
  test.use({ storageState: { cookies: [], origins: [] } });

  test("the link in a message takes its alert in two taps", async ({ page, api, place, request }) => {
    test.skip(place.inbox === undefined, "only the demo shows what was delivered");
    const name = `Told${Date.now().toString(36)}`;
    const own = name.toLowerCase();
    await put(api, "channels", "channel", own, { type: "webhook", url: `${place.inbox}/hook/${own}` });
    await put(api, "receivers", "receiver", own, { channels: [own] });
    await put(api, "routes", "route", own, { receiver: own, matchers: [`alertname="${name}"`], order: -10 });
    const fingerprint = await fires(api, name);
    const link = async (): Promise<string | undefined> => {
      const { messages } = await (await request.get(`${place.inbox}/messages?after=0`)).json();
      const told = messages.find((message: { receiver: string }) => message.receiver === own);
      return told?.body.data.alerts[0].acknowledgeURL;
    };
    await expect.poll(link).toBeDefined();
    const { pathname, search } = new URL((await link()) ?? "");

    // The message, as a chat shows it. The first tap:
    await page.setContent(`<p>FIRING: ${name}</p><a href="${new URL(pathname + search, place.url)}">Acknowledge</a>`);
    await page.getByRole("link", { name: "Acknowledge" }).tap();
    await expect(page.getByRole("heading", { name, level: 1 })).toBeVisible();
    expect(await holder(api, fingerprint), "a look changes nothing").toBeNull();
    await expectNoSidewaysScroll(page);
    await expectAccessible(page);
    await picture(page, "link-asks-phone");
    const take = page.getByRole("button", { name: "Acknowledge" });
    await expect(take, "nobody has to scroll for it").toBeInViewport();
    // And the second.
    await take.tap();
    await expect(page.getByText("You are handling this alert.")).toBeVisible();
    expect((await holder(api, fingerprint)).by).toBe(`channel/${own}`);
    await picture(page, "link-taken-phone");

    await page.getByRole("group", { name: "Silence this alert" }).getByRole("button", { name: "4 hours" }).tap();
    await expect(page.getByText(/^Silenced until /)).toBeVisible();
    const { items } = await (await api.get("/api/v1/observed/silences")).json();
    const silences = items.filter((silence: { by: string }) => silence.by === `channel/${own}`);
    expect(silences).toHaveLength(1);
    declared.push(["silences", silences[0].name]);
    await expectAccessible(page);
    await picture(page, "link-silenced-phone");
  });
});

/**
 * Chat services as channels. The demo's inbox stands in for them: it answers what its address says, under
 * HTTP 200 like theirs.
 */
import { cleanUp, expect, expectAccessible, LONG, picture, save, test } from "./portal";

/** Channels that a test made; they go after it with their secrets. */
const made: string[] = [];
cleanUp(async (api) => {
  for (const name of made.splice(0)) {
    await api.delete(`/api/v1/channels/${name}`);
    await api.delete(`/api/v1/secrets/${name}-address`);
  }
});

function fresh(stem: string): string {
  const name = `${stem}-${Date.now().toString(36)}`;
  made.push(name);
  return name;
}

/** The address of a robot that answers so. */
const robot = (inbox: string | undefined, name: string, errcode: number, errmsg: string) =>
  `${inbox}/hook/${name}?answer=${encodeURIComponent(JSON.stringify({ errcode, errmsg }))}`;

test("a WeCom robot is added, and what WeCom answers is told in plain words", LONG, async ({ page, api, place }) => {
  const name = fresh("ui-wecom");
  await page.goto("/channels");
  await page.getByRole("link", { name: "Add channel" }).click();
  const form = page.getByRole("dialog", { name: "Add channel" });
  await form.getByRole("button", { name: "WeCom robot", exact: true }).click();
  await expect(form.getByRole("textbox", { name: "Name", exact: true })).toBeFocused();
  await form.getByRole("textbox", { name: "Name", exact: true }).fill(name);
  const address = page.getByLabel(/^Webhook address/);
  await address.fill(robot(place.inbox, name, 93_000, "invalid webhook url"));
  await expectAccessible(page);
  await picture(page, "channel-wecom");
  await save(page);
  await expect(page).toHaveURL(new RegExp(`/channels/${name}$`));

  const drawer = page.getByRole("dialog", { name, exact: true });
  const result = page.getByRole("dialog", { name: `Test of ${name}` });
  const attempt = drawer.getByRole("button", { name: `Send a test through ${name}` });
  await attempt.click();
  await expect(result.getByText(`${name} did not accept it.`)).toBeVisible();
  await expect(result.getByText("Nothing exists at this address any more")).toBeVisible();
  await expect(result.getByText("WeCom 93000: invalid webhook url")).toBeVisible();
  await expectAccessible(page);
  await picture(page, "channel-wecom-refused");
  await result.getByRole("button", { name: "Close" }).click();

  await address.fill(robot(place.inbox, name, 0, "ok"));
  await drawer.getByRole("button", { name: "Set: Webhook address" }).click();
  await expect(drawer.getByText("The value is set.")).toBeVisible();
  await attempt.click();
  await expect(result.getByText(`${name} accepted it.`)).toBeVisible();
  await result.getByRole("button", { name: "Close" }).click();
  const { messages } = await (await api.get(`${place.inbox}/messages`)).json();
  const shown = messages.filter(({ receiver }: { receiver: string }) => receiver === name);
  expect(shown.at(-1).body.markdown.content).toContain("WatchkeepTest");

  await page.getByRole("link", { name: "Notifications sent" }).click();
  const rows = page.getByRole("row").filter({ hasText: name });
  await expect(rows.getByText("WeCom robot")).toHaveCount(2);
  await expect(rows.getByText("Nothing exists at this address any more")).toHaveCount(1);
});

test("an interface of one's own starts from an example, and says whether it takes messages", LONG, async ({ page, place }) => {
  const name = fresh("ui-push");
  await page.goto("/channels/new?type=webhook");
  const form = page.getByRole("dialog", { name: "Add channel" });
  await form.getByRole("textbox", { name: "Name", exact: true }).fill(name);
  await form.getByLabel("Address").fill(robot(place.inbox, name, 40_001, "no such group"));
  await form.getByRole("button", { name: "A body of your own" }).click();
  await form.getByRole("button", { name: "Start from an example" }).click();
  await expect(form.getByLabel("Expected response")).toHaveValue("errcode=0");
  await expectAccessible(page);
  await picture(page, "channel-push");
  await save(page);
  await page.getByRole("dialog").getByRole("button", { name: `Send a test through ${name}` }).click();
  const result = page.getByRole("dialog", { name: `Test of ${name}` });
  await expect(result.getByText(`${name} did not accept it.`)).toBeVisible();
  await expect(result.getByText("40001: no such group")).toBeVisible();
});

test.describe("in Chinese", () => {
  test.use({ locale: "zh-CN" });

  test("the services of China come first, and a refusal is told in Chinese", async ({ page, api, place }) => {
    await page.goto("/channels/new");
    const kinds = page.getByRole("dialog", { name: "添加通知渠道" }).getByRole("listitem");
    await expect(kinds.first()).toHaveText("企业微信机器人");
    await expect(kinds.nth(1)).toHaveText("钉钉机器人");

    const name = fresh("ui-wecom-zh");
    const put = async (path: string, spec: object) => {
      const answer = await api.put(`/api/v1/${path}`, { data: { spec } });
      expect(answer.status(), await answer.text()).toBeLessThan(300);
    };
    await put(`secrets/${name}-address`, {});
    const value = robot(place.inbox, name, 45_009, "api freq out of limit");
    await api.post(`/api/v1/secrets/${name}-address/value`, { data: { value } });
    await put(`channels/${name}`, { type: "wecom-robot", address_secret: `${name}-address` });
    await api.post(`/api/v1/channels/${name}/test`);
    await page.goto(`/notifications?channel=${name}`);
    const row = page.getByRole("row").filter({ hasText: name });
    await expect(row).toContainText("企业微信机器人");
    await expect(row).toContainText("发送过于频繁");
    await expect(row).toContainText("WeCom 45009: api freq out of limit");
  });
});

/** Messages as people read them: one alert in each chat, in both languages, on a phone. */
import type { APIRequestContext } from "@playwright/test";
import { cleanUp, expect, expectNoSidewaysScroll, LONG, picture, test } from "./portal";
import { type Chat, chats, shown } from "./chatPreviews";

/** What a test declared; gone after it, the last first. */
const declared: [string, string][] = [];
cleanUp(async (api) => {
  for (const [plural, name] of declared.splice(0).reverse()) await api.delete(`/api/v1/${plural}/${name}`);
});

test.use({ viewport: { width: 390, height: 844 } });

async function put(api: APIRequestContext, plural: string, name: string, spec: object) {
  const made = await api.put(`/api/v1/${plural}/${name}`, { data: { spec } });
  expect(made.ok(), await made.text()).toBe(true);
  declared.push([plural, name]);
}

/** Markup to one chat or another, and a mention in most. */
const SUMMARY = "Disk <b>sda</b> of db_1 is *almost* full, ask @all";

/** An alert as Alertmanager has it. */
const webhook = (receiver: string, name: string) => ({
  version: "4",
  groupKey: `{}:{alertname="${name}"}`,
  receiver,
  status: "firing",
  groupLabels: { alertname: name },
  truncatedAlerts: 0,
  alerts: [
    {
      status: "firing",
      labels: { alertname: name, severity: "critical", instance: "db_1:9100", project: "base" },
      annotations: { summary: SUMMARY, value: "95.2" },
      startsAt: new Date(Date.now() - 60_000).toISOString(),
      endsAt: "0001-01-01T00:00:00Z",
      generatorURL: `http://node/?${new URLSearchParams({ "g0.expr": "disk_used_percent > 90" })}`,
    },
  ],
});

/** The settings that lead a kind of channel to `address`; `own` is a secret that holds it. */
const leading = (chat: Chat, address: string, own: string) =>
  chat === "dingtalk-robot" ? { url: address, token_secret: own } : { address_secret: own };

for (const [language, acknowledge, details] of [
  ["en", "Acknowledge", {}],
  ["zh", "确认", LONG],
] as const) {
  test(`an alert is readable in every chat (${language})`, details, async ({ page, api, place, playwright }) => {
    test.skip(place.inbox === undefined, "only the demo shows what was delivered");
    const stem = `ui-chat-${language}-${Date.now().toString(36)}`;
    for (const chat of chats) {
      const own = `${stem}-${chat}`;
      const taken = encodeURIComponent(JSON.stringify({ errcode: 0, code: 0, id: "1" }));
      const address = `${place.inbox}/hook/${own}?answer=${taken}`;
      await put(api, "secrets", own, {});
      const value = await api.post(`/api/v1/secrets/${own}/value`, { data: { value: address } });
      expect(value.ok(), await value.text()).toBe(true);
      // A graph of what nobody measures here would only make them wait.
      const plain = chat === "wecom-robot" || chat === "discord" ? { picture: false } : {};
      await put(api, "channels", own, { type: chat, language, ...leading(chat, address, own), ...plain });
    }
    await put(api, "receivers", stem, { channels: chats.map((chat) => `${stem}-${chat}`) });

    const made = await api.post("/api/v1/tokens", { data: { name: stem, role: "operator" } });
    expect(made.ok(), await made.text()).toBe(true);
    declared.push(["tokens", stem]);
    const { token } = await made.json();
    const program = await playwright.request.newContext({ baseURL: place.url });
    const name = `DiskFull_${Date.now().toString(36)}`;
    const headers = { Authorization: `Bearer ${token}` };
    const data = webhook(stem, name);
    const answer = await program.post(`/api/v1/notify/${stem}`, { data, headers });
    expect(answer.status(), await answer.text()).toBe(200);

    const told = async (chat: Chat) => {
      const { messages } = await (await program.get(`${place.inbox}/messages`)).json();
      return messages.find(({ receiver }: { receiver: string }) => receiver === `${stem}-${chat}`);
    };
    for (const chat of chats) {
      await expect.poll(() => told(chat), { message: chat }).toBeDefined();
      await page.setContent(shown(chat, (await told(chat)).body));
      const message = page.getByRole("main");
      await expect(message, chat).toContainText(name);
      // Nothing of it was markup: all is there, whatever a chat puts between to keep it text.
      const text = (await message.innerText()).replace(/[\u2060\u200B]/g, "");
      expect(text.replace(/\s/g, ""), chat).toContain(SUMMARY.replace(/\s/g, ""));
      const link = message.getByRole("link", { name: acknowledge, exact: true });
      await expect(link, chat).toHaveAttribute("href", /\/ack\?t=/);
      await expectNoSidewaysScroll(page);
      await picture(page, `message-${chat}-${language}`);
    }
    await program.dispose();
  });
}

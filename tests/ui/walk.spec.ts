/**
 * The way of an alert on three real nodes, from nothing to history: a target, a rule over it, whom
 * to tell, the alert, its receipt, a silence, and back. Once with a mouse, every click counted;
 * once with keys alone.
 */
import type { APIRequestContext, Locator, Page } from "@playwright/test";
import { counting, type Hand, keyboard, pointer } from "./hand";
import { cleanUp, expect, expectAccessible, hostAt, LONG, picture, saveBy, test } from "./portal";

/** What a hand may spend at most, by leg. */
const most = {
  target: 6,
  rule: 10,
  "recipients and channel": 9,
  "alert and receipt": 2,
  // With a reason; one without takes two.
  silence: 3,
  revert: 5,
} as const;
type Leg = keyof typeof most;

interface Walk {
  page: Page;
  api: APIRequestContext;
  hand: Hand;
  /** Names everything that is made on the way. */
  stem: string;
  /** `host:port` of something that answers `/metrics` and is no target yet. */
  address: string;
  /** Where the demo's inbox takes webhooks. */
  hook: string;
  /** Whether its stops are looked at: they are the same on both ways. */
  isLookedAt: boolean;
  leg: (name: Leg, walk: () => Promise<void>) => Promise<void>;
}

/** Stems of walks that began; what they made goes after the test, however it ended. */
const begun: string[] = [];
cleanUp(async (api) => {
  for (const stem of begun.splice(0)) {
    const { items } = await (await api.get("/api/v1/silences?limit=1000")).json();
    for (const { name, spec } of items) {
      if (JSON.stringify(spec).includes(stem)) await api.delete(`/api/v1/silences/${name}`);
    }
    for (const plural of ["rule-groups", "channels"]) {
      await api.delete(`/api/v1/${plural}/${stem}`);
    }
    const targets = await (await api.get(`/api/v1/targets?project=${stem}`)).json();
    for (const { name } of targets.items) await api.delete(`/api/v1/targets/${name}`);
    await api.delete(`/api/v1/projects/${stem}`);
  }
});

for (const [manner, handOf, details] of [
  ["with a mouse", pointer, {}],
  ["by keyboard alone", keyboard, LONG],
] as const) {
  test(`from a target to its alert's receipt and back, ${manner}`, details, async ({ page, api, place }) => {
    const stem = `walk-${Date.now().toString(36)}`;
    begun.push(stem);
    // The rule editor would restore the draft of an earlier test.
    await api.delete("/api/v1/drafts/rule-group");
    const counts = await counting(page);
    const rows: Record<string, { clicks: number; keys: number; most: number }> = {};
    const leg = async (name: Leg, walk: () => Promise<void>) => {
      const before = await counts();
      await walk();
      const { pointer, keys } = await counts();
      rows[name] = { clicks: pointer - before.pointer, keys: keys - before.keys, most: most[name] };
    };
    // A sample host in another spelling, which no target has yet: it answers without a password.
    const address = `[::ffff:${hostAt(place, 11)}]:9100`;
    const hook = `${place.inbox}/hook/${stem}`;
    const walk = { page, api, hand: handOf(page), stem, address, hook, isLookedAt: handOf === pointer, leg };
    await page.goto("/");
    await expect(page.getByRole("heading", { name: "Needs attention" })).toBeVisible();
    await addTarget(walk);
    await writeRule(walk);
    await chooseRecipients(walk);
    await seeReceipt(walk);
    await silence(walk);
    await revert(walk);
    console.log(`clicks and keys, ${manner}`);
    console.table(rows);
    for (const [name, { clicks, most }] of Object.entries(rows)) {
      expect(clicks, name).toBeLessThanOrEqual(handOf === keyboard ? 0 : most);
    }
  });
}

/** An accessible stop of the walk, and its picture. */
async function stop({ page, isLookedAt }: Walk, name: string) {
  if (!isLookedAt) return;
  await expectAccessible(page);
  await picture(page, `walk-${name}`);
}

/** Presses the form's *Save*, and *Apply* if the change is reviewed. */
function submit({ page, hand }: Walk, form: Locator) {
  return saveBy(page, () => hand.press(form.getByRole("button", { name: "Save", exact: true })), hand.press);
}

async function addTarget(walk: Walk) {
  const { page, hand, stem, address, leg } = walk;
  await leg("target", async () => {
    await hand.visit("Monitors", "m");
    await hand.press(page.getByRole("link", { name: "Add monitor" }));
    await expect(page.getByRole("link", { name: /^Website/ })).toBeVisible();
    await hand.fill(page.getByRole("searchbox", { name: "Search what can be monitored" }), "endpoint");
    await hand.press(page.getByRole("link", { name: /^Metrics endpoint/ }));
    const form = page.getByRole("dialog", { name: "Add metrics endpoint" });
    await expect(form.getByRole("combobox", { name: "Addresses" })).toBeFocused();
    await hand.fill(form.getByRole("combobox", { name: "Addresses" }), address);
    await page.keyboard.press("Enter");
    await expect(form.getByRole("combobox", { name: "Scrape job" })).toHaveValue("node");
    await hand.fill(form.getByRole("combobox", { name: "Project" }), stem);
    await submit(walk, form);
  });
  const row = page.getByRole("row").filter({ hasText: address });
  await expect(row.getByText("Up", { exact: true })).toBeVisible();
  await stop(walk, "target-up");
}

async function writeRule(walk: Walk) {
  const { page, hand, stem, leg } = walk;
  await leg("rule", async () => {
    await hand.press(page.getByRole("link", { name: walk.address }));
    await hand.pick(page.getByRole("button", { name: "More", exact: true }), "New rule");
    await expect(page.getByRole("heading", { name: "New rule", level: 1 })).toBeFocused();
    const metric = page.getByRole("combobox", { name: "Metric" });
    await hand.choose(metric, "node_load1", page.getByRole("option", { name: /^node_load1 / }));
    await hand.fill(page.getByRole("textbox", { name: "Only these series" }), `project="${stem}"`);
    await hand.fill(page.getByLabel("Number", { exact: true }), "-1");
    await hand.fill(page.getByRole("combobox", { name: "For at least" }), "0s");
    await page.keyboard.press("Tab");
    await expect(page.getByRole("figure")).toBeVisible();
    await expect(page.getByText(/It would have fired \d+ time/)).toBeVisible();
    await stop(walk, "rule");
    await submit(walk, page.getByRole("main"));
  });
  await expect(page.getByRole("heading", { name: "NodeLoad1", level: 1 })).toBeVisible();
  await expect(page.getByText("Nobody would be notified")).toBeVisible();
  await stop(walk, "rule-saved");
}

async function chooseRecipients(walk: Walk) {
  const { page, hand, stem, hook, leg } = walk;
  const named = (name: string) => page.getByRole("dialog", { name });
  await leg("recipients and channel", async () => {
    await hand.press(page.getByRole("button", { name: "Change recipients" }));
    const form = named("Who is notified");
    await hand.press(form.getByRole("button", { name: "Add channel" }));
    const channel = named("Add channel");
    await hand.press(channel.getByRole("button", { name: "Webhook", exact: true }));
    await expect(channel.getByRole("textbox", { name: "Name", exact: true })).toBeFocused();
    await hand.fill(channel.getByRole("textbox", { name: "Name", exact: true }), stem);
    await hand.fill(channel.getByLabel("Address"), hook);
    await stop(walk, "channel");
    await submit(walk, channel);
    await expect(channel).toBeHidden();
    await stop(walk, "recipients");
    await submit(walk, form);
  });
  await expect(page.getByText(`${stem} would be notified`)).toBeVisible();
}

async function seeReceipt(walk: Walk) {
  const { page, api, hand, stem, leg } = walk;
  await expect
    .poll(async () => (await (await api.get(`/api/v1/alerts?project=${stem}&state=firing`)).json()).total)
    .toBe(1);
  await leg("alert and receipt", async () => {
    await hand.visit("Alerts", "a");
    await hand.press(page.getByRole("link", { name: "NodeLoad1" }));
  });
  const drawer = page.getByRole("dialog", { name: "NodeLoad1" });
  await expect(drawer.getByText(new RegExp(`Delivered to ${stem}`, "i"))).toBeVisible();
  await stop(walk, "receipt");
}

async function silence(walk: Walk) {
  const { page, api, hand, stem, leg } = walk;
  await leg("silence", async () => {
    await hand.pick(page.getByRole("dialog").getByRole("button", { name: "Silence" }), "Other time or scope…");
    const form = page.getByRole("dialog", { name: "New silence" });
    await expect(form.getByLabel("Reason")).toBeFocused();
    await page.keyboard.type("the walk");
    await expect(form.getByText("Hides 1 alert right now")).toBeVisible();
    await stop(walk, "silence");
    await submit(walk, form);
  });
  await expect(page.getByText(/The silence for .* is active\./)).toBeVisible();
  const alerts = async () => (await (await api.get(`/api/v1/alerts?project=${stem}`)).json()).items;
  await expect.poll(alerts).toContainEqual(expect.objectContaining({ name: "NodeLoad1", state: "silenced" }));
}

async function revert(walk: Walk) {
  const { page, api, hand, stem, leg } = walk;
  await leg("revert", async () => {
    await hand.visit("Settings", "y");
    await hand.visit("History", "y");
    const row = page.getByRole("row").filter({ hasText: "Rule group" }).filter({ hasText: stem }).first();
    await hand.press(row.getByRole("link").first());
    const drawer = page.getByRole("dialog", { name: /^Revision/ });
    await hand.press(drawer.getByRole("button", { name: "Revert this change" }));
    const question = page.getByRole("dialog", { name: /^Revert revision/ });
    await expect(question.getByText(`Rule group ${stem} will be deleted.`)).toBeVisible();
    await stop(walk, "revert");
    await hand.press(question.getByRole("button", { name: "Apply" }));
  });
  await expect(page.getByText(/^Revision \d+ was reverted/)).toBeVisible();
  expect((await api.get(`/api/v1/rule-groups/${stem}`)).status()).toBe(404);
}

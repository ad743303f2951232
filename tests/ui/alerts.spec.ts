/** The alert pages for a person on call: ended alerts and the actions on an alert, also on a phone. */
import type { APIRequestContext } from "@playwright/test";
import { cleanUp, entry, expect, expectAccessible, expectNoSidewaysScroll, LONG, picture, save, test } from "./portal";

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

interface Seen {
  fingerprint: string;
  name: string;
  labels: Record<string, string>;
}

async function firing(api: APIRequestContext, name: string): Promise<Seen> {
  const look = async () => (await (await api.get(`/api/v1/alerts?state=firing&q=${name}`)).json()).items[0];
  await expect.poll(look).toBeDefined();
  return look();
}

/** The replicas load a rule at different moments: an alert that ends on one before it begins on the other fires twice. */
async function untilRecorded(api: APIRequestContext, group: string, fingerprint: string) {
  const get = async (path: string, params: Record<string, string>) => (await api.get(path, { params })).json();
  const query = `prometheus_rule_group_last_evaluation_samples{rule_group=~".*;${group}"} > 0`;
  await expect.poll(async () => (await get("/prometheus/api/v1/query", { query })).data.result).toHaveLength(2);
  await expect.poll(async () => (await get("/api/v1/alert-history", { fingerprint })).items).not.toHaveLength(0);
}

test("an alert that is over has its page, and stands in the list of past ones", async ({ page, api }) => {
  const name = `Passing${Date.now().toString(36)}`;
  const group = name.toLowerCase();
  const annotations = { runbook_url: "https://wiki.example/passing" };
  const rule = (expr: string) => ({ project: "base", rules: [{ alert: name, expr, labels: { severity: "warning" }, annotations }] });
  await put(api, "rule-groups", "rule-group", group, rule("vector(1) > 0"));
  const { fingerprint } = await firing(api, name);
  await page.goto(`/alerts/${fingerprint}`);
  const runbook = page.getByRole("dialog", { name }).getByRole("link", { name: "Open the runbook" });
  await expect(runbook).toHaveAttribute("href", annotations.runbook_url);
  expect((await api.post(`/api/v1/alerts/${fingerprint}/acknowledge`, { data: {} })).ok()).toBe(true);
  await untilRecorded(api, group, fingerprint);
  await put(api, "rule-groups", "rule-group", group, rule("vector(1) > 1"));
  const state = async () => (await (await api.get(`/api/v1/alerts/${fingerprint}`)).json()).state;
  await expect.poll(state).toBe("resolved");

  // What happened last night is one tap from the overview, and the second opens an alert.
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto("/");
  await page.getByRole("link", { name: "Past alerts" }).click();
  await expect(page.getByRole("heading", { name: "Past alerts", level: 1 })).toBeVisible();
  await expect(page.getByRole("row", { name }).getByText(/^[\d.]+ ?m?s · \S+/)).toBeVisible();
  await expectAccessible(page);
  await picture(page, "alerts-past-phone");
  await page.getByRole("link", { name }).first().click();
  const drawer = page.getByRole("dialog", { name });
  await expect(drawer.getByText("Monitor or rule changed").first()).toBeVisible();
  await expect(drawer.getByText("Started firing")).toBeVisible();
  await expect(drawer.getByRole("button", { name: "Silence" })).toHaveCount(0);
  await expectAccessible(page);
  await picture(page, "alert-over");
});

test("an error of one screen leaves the rest of the portal standing", async ({ page, tolerated }) => {
  tolerated.push(/./);
  // No node answers like this: it stands for whatever mistake the next version of a screen has.
  await page.route("**/api/v1/observed/targets**", (route) => route.fulfill({ json: { items: [null], total: 1 } }));
  await page.goto("/targets");
  const broken = page.getByRole("alert").filter({ hasText: "This page could not be shown" });
  await expect(broken).toBeVisible();
  await picture(page, "screen-broken");
  await entry(page, "Rules").click();
  await expect(page.getByRole("heading", { name: "Rules", level: 1 })).toBeVisible();
  await expect(broken).toBeHidden();
});

test("a silence begun from an alert hides this alert and no other", LONG, async ({ page, api }) => {
  const name = `Twins${Date.now().toString(36)}`;
  const severity = '{{ if eq $labels.disk "a" }}critical{{ else }}warning{{ end }}';
  const twin = (which: string) => `label_replace(vector(1), "disk", "${which}", "", "")`;
  await put(api, "rule-groups", "rule-group", name.toLowerCase(), {
    project: "base",
    rules: [{ alert: name, expr: `${twin("a")} or ${twin("b")}`, labels: { severity } }],
  });
  const { fingerprint, labels } = await firing(api, `${name}&severity=critical`);
  await page.goto(`/alerts/${fingerprint}`);
  await page.getByRole("dialog").getByRole("button", { name: "Silence" }).click();
  await page.getByRole("menuitem", { name: "Other time or scope…" }).click();
  const form = page.getByRole("dialog", { name: "New silence" });
  await expect(form.getByText(`disk="${labels.disk}"`)).toBeVisible();
  await expect(form.getByText(/1 alert\b/).first()).toBeVisible();
  await picture(page, "silence-of-this-alert");
  await form.getByLabel("Reason").fill(name);
  await save(page);
  await expect(page.getByText(/The silence for .+ is active\./)).toBeVisible();
  const { items } = await (await api.get("/api/v1/silences?limit=1000")).json();
  const made = items.find(({ spec }: { spec: { comment?: string } }) => spec.comment === name);
  declared.push(["silences", made.name]);

  // What needs somebody stands above what nobody has to look at, however bad that is.
  await page.goto(`/alerts?q=${name}&group=none`);
  const rows = page.getByRole("row").filter({ hasText: name });
  await expect(rows.filter({ hasText: "Silenced" })).toHaveCount(1);
  await expect(rows.first()).toContainText("warning", { ignoreCase: true });
  await expect(rows.last()).toContainText("Silenced");
});

test.describe("on a phone", () => {
  test.use({ viewport: { width: 360, height: 740 } });

  test("a silence shows its end and its reason, and can be ended", LONG, async ({ page, api }) => {
    const name = `phone-${Date.now().toString(36)}`;
    const comment = `Disk of ${name} is exchanged`;
    await put(api, "silences", "silence", name, {
      matchers: [{ name: "instance", value: "nowhere:1", isRegex: false, isEqual: true }],
      startsAt: new Date().toISOString(),
      endsAt: new Date(Date.now() + 7_200_000).toISOString(),
      comment,
    });
    await page.goto("/silences");
    const row = page.getByRole("row").filter({ hasText: comment });
    await expect(row.getByText(/Expires/)).toBeInViewport();
    await expect(row.getByText(comment)).toBeInViewport();
    await expectNoSidewaysScroll(page);
    await expectAccessible(page);
    await picture(page, "silences-phone");
    await expect(row.getByRole("button", { name: "End now" })).toBeInViewport();
    await row.getByRole("button", { name: "End now" }).click();
    await expect(row).toBeHidden();
  });
});

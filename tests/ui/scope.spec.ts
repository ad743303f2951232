/** A developer of one project signs in and sees, on every page, only that project. */
import type { APIRequestContext, Page } from "@playwright/test";
import { cleanUp, entry, expect, expectAccessible, expectLoaded, hostAt, LONG, picture, save, test } from "./portal";

const OWN = "Web shop";
/** Names and addresses of the other projects of the demo. */
const OTHERS = /payments|sample-2|127\.0\.\d\.12|sample-host-2|platform/i;

const pages = [
  ["/", "Overview"],
  ["/projects/web-shop", "Web shop"],
  ["/projects/web-shop?tab=targets", "Web shop"],
  ["/projects/web-shop?tab=alerts", "Web shop"],
  ["/projects/web-shop?tab=rules", "Web shop"],
  ["/projects/web-shop?tab=people", "Web shop"],
  ["/alerts", "Alerts"],
  ["/silences", "Silences"],
  ["/notifications", "Notifications"],
  ["/rules", "Rules"],
  ["/recipients", "Who is notified"],
  ["/routes", "Advanced"],
  ["/channels", "Channels"],
  ["/people", "People"],
  ["/monitors", "Monitors"],
  ["/targets", "Targets"],
  ["/explore?e=up&view=table", "Explore"],
  ["/dashboards", "Dashboards"],
  ["/dashboards/built-in/machines", "Machines"],
  ["/system/history", "History"],
] as const;

const user = `dev-${Date.now().toString(36)}`;

cleanUp(async (api) => {
  for (const path of [`rule-groups/${user}`, `rule-groups/all-${user}`, `channels/chat-${user}`, `users/${user}`]) {
    await api.delete(`/api/v1/${path}`);
  }
});

async function signIn(page: Page, api: APIRequestContext) {
  const spec = { title: "Dana", role: "developer", scope: ['project="web-shop"'] };
  const put = await api.put(`/api/v1/users/${user}`, { data: { spec } });
  expect(put.status(), await put.text()).toBe(201);
  const made = await api.post(`/api/v1/users/${user}/password`, { data: {} });
  const { password } = await made.json();

  await page.goto("/");
  await page.getByLabel("User").fill(user);
  await page.getByRole("textbox", { name: "Password" }).fill(password);
  await page.getByRole("button", { name: "Sign in" }).click();
  await expect(page.getByRole("heading", { name: "Overview", level: 1 })).toBeVisible();
}

async function open(page: Page, path: string, heading: string) {
  await page.goto(path);
  await expect(page.getByRole("heading", { name: heading, level: 1 })).toBeVisible();
  await expectLoaded(page);
}

test.describe("somebody with a scope", () => {
  test.use({ storageState: { cookies: [], origins: [] } });

  test("finds every page accessible", LONG, async ({ page, api }) => {
    await signIn(page, api);
    for (const [path, heading] of pages) {
      await open(page, path, heading);
      await expectAccessible(page);
      await picture(page, `scope${path.replace("?tab=", "-").replaceAll("/", "-")}`);
    }
  });

  test("sees one project on every page, and is offered what can be done there", async ({ page, api, place }) => {
    const host = hostAt(place, 11);
    await signIn(page, api);
    for (const [path, heading] of pages) {
      await open(page, path, heading);
      await expect(page.getByRole("main")).not.toContainText(OTHERS);
    }
    await page.goto("/");
    await expect(page.getByRole("main")).toContainText(OWN);
    // What is offered, by a dashboard's choices and while a query is typed, is of the own project, too.
    const offered = page.getByRole("option");
    await page.goto("/dashboards/built-in/machines");
    await page.getByRole("combobox", { name: "Machine" }).click();
    await expect(offered.filter({ hasText: "sample-1" })).toBeVisible();
    await expect(offered.filter({ hasText: OTHERS })).toHaveCount(0);
    await page.goto("/explore");
    await page.getByRole("textbox", { name: "Query 1", exact: true }).click();
    await page.keyboard.type('up{instance="');
    await page.keyboard.press("Control+Space");
    await expect(offered.filter({ hasText: host }).first()).toBeVisible();
    await expect(offered.filter({ hasText: OTHERS })).toHaveCount(0);
    await page.goto("/monitors/add");
    await expect(page.getByRole("link", { name: /^Website/ })).toBeVisible();
    await expect(page.getByRole("button", { name: /^Linux machine.*Administrator/ })).toBeDisabled();
    await page.goto("/projects/payments");
    await expect(page.getByText("Project not found")).toBeVisible();
    await entry(page, "Settings").click();
    await expect(page.getByRole("heading", { name: "History and audit", level: 1 })).toBeVisible();
    await page.getByRole("button", { name: /^Account of/ }).click();
    await expect(page.getByText("Developer · web-shop")).toBeVisible();
    await page.keyboard.press("Escape");

    // Who is told of the own project is theirs to say: it belongs to that project, and to no other.
    await page.goto("/channels/new?type=webhook");
    const owner = page.getByRole("combobox", { name: "Belongs to project" });
    await expect(owner).toHaveValue(OWN);
    await expect(owner).toHaveAttribute("readonly", "");
    await page.getByRole("textbox", { name: "Name", exact: true }).fill(`Chat ${user}`);
    await page.getByRole("textbox", { name: "Address" }).fill("https://127.0.0.25/hook");
    await expectAccessible(page);
    await picture(page, "scope-channel-new");
    await save(page);
    await expect(page.getByRole("link", { name: `Chat ${user}` })).toBeVisible();
    const channel = await api.get(`/api/v1/channels/chat-${user}`);
    expect((await channel.json()).spec.project).toBe("web-shop");

    await page.goto("/targets");
    await expect(page.getByText(`${host}:9100`)).toBeVisible();

    // A rule for all projects that watches theirs is listed, and can only be read.
    const shared = { rules: [{ alert: "ForAll", expr: 'up{job="node"} < 0', labels: { severity: "critical" } }] };
    await api.put(`/api/v1/rule-groups/all-${user}`, { data: { spec: shared } });
    await page.goto("/rules?q=ForAll");
    await expect(page.getByRole("checkbox", { name: /ForAll/ })).toBeDisabled();
    await page.getByRole("link", { name: "ForAll" }).click();
    await expect(page.getByText("cannot change the rule")).toBeVisible();
    await expectLoaded(page);
    await expect(page.getByRole("main")).not.toContainText(OTHERS);
    await picture(page, "scope-shared-rule");

    // A change of one rule leaves the other letter by letter, and adds no matcher that is there.
    const kept = 'node_load1{ project="web-shop" }   >  1000000';
    const watched = 'up{project="web-shop",job="node"} == 0';
    const group = `/api/v1/rule-groups/${user}`;
    const rules = [
      { alert: "Kept", expr: kept, labels: { severity: "warning" } },
      { alert: "Touched", expr: watched, labels: { severity: "warning" } },
    ];
    const declared = await api.put(group, { data: { spec: { project: "web-shop", rules } } });
    expect(declared.ok(), await declared.text()).toBe(true);
    await page.goto(`/rules/${user}/Touched?tab=edit`);
    await page.getByText("Critical", { exact: true }).click();
    await save(page);
    await expect(page.getByText("Rule Touched was changed.")).toBeVisible();
    const { spec: changed } = await (await api.get(group)).json();
    expect(changed.rules.map(({ expr }: { expr: string }) => expr)).toEqual([kept, watched]);
    expect(changed.rules[1].labels.severity).toBe("critical");

    // The preview finds the same series in whatever order their labels are asked for.
    for (const matchers of ['project="web-shop",fstype!=""', 'fstype!="",project="web-shop"']) {
      const expr = `node_filesystem_avail_bytes{${matchers}} < 5`;
      await page.goto(`/rules/new?expr=${encodeURIComponent(expr)}`);
      await expect(page.getByRole("figure")).toBeVisible();
    }
    // Templates and metrics help whoever writes the rules of one project, too.
    await page.goto("/rules/new");
    await expect(page.getByRole("group", { name: "Templates" }).getByRole("button").first()).toBeVisible();
    await page.getByRole("combobox", { name: "Metric" }).click();
    await page.keyboard.type("node_load1");
    await expect(page.getByRole("option", { name: /^node_load1 / })).toBeVisible();
  });
});

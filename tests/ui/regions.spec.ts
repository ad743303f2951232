/** Further than one cluster, and the way on from here: regions and the topology. */
import { expect, expectAccessible, LONG, picture, test } from "./portal";

const now = new Date().toISOString();

/** Another cluster as this one would see it: the demo has none. */
function region(name: string, title: string, lost: boolean) {
  const node = { name: `mon1.${name}`, state: "ready", version: "9.8.7" };
  const alerts = { total: 1, severities: { critical: 1 } };
  const silent = { since: now, meaning: "silent", text: "no connection", said: `mon1.${name}: refused` };
  return {
    name,
    title,
    url: `https://mon1.${name}.example:8420`,
    state: lost ? "lost" : "reachable",
    lost: lost ? silent : null,
    last: { at: now, age_seconds: 1, cluster: name, quorum: true, nodes: [node], n_faults: 0, alerts },
    handed: null,
  };
}

test("regions are looked at one after the other, and a lost one shows what it said last", async ({ page }) => {
  const all = [region("eu", "Europe", false), region("us", "America", true)];
  await page.route("**/api/v1/observed/regions", (route) => route.fulfill({ json: all }));
  await page.route("**/api/v1/observed/regions/*", (route) => {
    const one = all.find(({ name }) => route.request().url().endsWith(`/${name}`));
    const about = { name: `DiskFull in ${one?.title}`, severity: "critical", project: "shop" };
    const alert = { ...about, fingerprint: "1a", annotations: {}, starts_at: now };
    const receipt = { id: "1", state: "delivered", alerts: [about], receiver: "ops", channel: "mail", at: now };
    return route.fulfill({ json: { ...one, alerts: [alert], receipts: [receipt] } });
  });
  await page.goto("/system/regions");
  const rows = page.getByRole("row");
  await expect(rows.filter({ hasText: "Europe" })).toContainText("Reachable");
  await expect(rows.filter({ hasText: "America" })).toContainText("No connection.");
  await expectAccessible(page);
  await page.getByRole("link", { name: "Europe" }).click();
  const alerts = page.getByRole("region", { name: "Firing alerts" });
  await expect(alerts.getByRole("link", { name: "DiskFull in Europe" })).toHaveAttribute(
    "href",
    "https://mon1.eu.example:8420/alerts/1a",
  );
  await expect(page.getByRole("region", { name: "Latest notifications" })).toContainText("ops · mail");

  await page.getByRole("combobox", { name: "Region" }).click();
  await page.getByRole("option", { name: "America" }).click();
  await expect(page).toHaveURL(/\/system\/regions\/us/);
  await expect(page.getByRole("status").filter({ hasText: "No connection." })).toContainText("out of date");
  await expect(alerts.getByRole("link", { name: "DiskFull in America" })).toBeVisible();
  await expectAccessible(page);
  await picture(page, "region-lost");
});

test("the topology leads on where nothing else is missing, and asks first", async ({ page, api }) => {
  const settings = async () => (await (await api.get("/api/v1/settings/default")).json()).revision;
  const before = await settings();
  await page.goto("/system/topology");
  for (const flow of ["Metrics: Targets to Prometheus.", "Alerts: Alertmanager to People."]) {
    await expect(page.getByRole("img", { name: flow })).toBeVisible();
  }
  await expect(page.getByRole("figure")).toContainText("samples/s");
  const stage = (name: string) =>
    page.getByRole("listitem").filter({ has: page.getByRole("heading", { name: new RegExp(`^${name}`) }) });
  await expect(stage("Highly available")).toHaveAttribute("aria-current", "step");
  await expect(stage("Single")).toContainText("Still needed: only one node");
  await expect(stage("Single").getByRole("button")).toHaveCount(0);
  await expect(stage("Sharded")).toContainText("More targets than one Prometheus can hold.");
  await expect(stage("Sharded")).toContainText("Needs memory for two Prometheus instances per shard.");
  await stage("Sharded").getByRole("button", { name: "Go to “Sharded”" }).click();
  const dialog = page.getByRole("dialog", { name: "Go to “Sharded”" });
  await dialog.getByRole("button", { name: "Cancel" }).click();
  await expect(dialog).toBeHidden();
  expect(await settings()).toBe(before);

  // Two cores have no room for further programs: what would be written is enough here.
  let written: unknown;
  await page.route(/\/api\/v1\/apply$/, (route) => {
    written = route.request().postDataJSON();
    return route.fulfill({ json: {} });
  });
  await stage("Sharded").getByRole("button", { name: "Go to “Sharded”" }).click();
  await dialog.getByRole("button", { name: "Apply" }).click();
  await expect(page.getByText("The cluster is changing to “Sharded”.")).toBeVisible();
  expect(written).toMatchObject([{ kind: "settings", if_match: before, spec: { prometheus: { shards: 2 } } }]);
});

test("each shard shows its load, and whose it is", LONG, async ({ page }) => {
  const line = (shard: number, series: number, project: string, job: string) => ({
    shard,
    scrapes: true,
    nodes: ["mon1", "mon2"],
    series,
    samples: series / 15,
    targets: 40,
    owners: [{ project, job, samples: series / 2 }],
    metrics: [{ name: "http_requests_total", series: 900 }],
    error: "",
  });
  const items = [line(0, 30_000, "shop", "web"), line(1, 420_000, "", "node")];
  await page.route("**/api/v1/shards", (route) => route.fulfill({ json: { items, before: 1, wanted: 2 } }));
  await page.goto("/system/cluster");
  const load = page.getByRole("region", { name: "Load by shard" });
  await expect(load.getByRole("row")).toHaveCount(3);
  await expect(load.getByRole("row").nth(2)).toContainText("420k");
  await expect(page.getByText("changing from 1 to 2 shards")).toBeVisible();
  const owners = page.getByRole("region", { name: "Most samples per scrape" }).getByRole("row");
  await expect(owners.nth(1)).toContainText(/no project.*node.*210k/);
  await expect(owners.nth(2)).toContainText(/shop.*web.*15k/);
  await expectAccessible(page);
});

/** Several things break on a cluster of its own, and every page and command has the same numbers. */
import { readFileSync } from "node:fs";
import { hurryRules, inbox, put, test } from "./emptyCluster";
import { entry, expect, expectAccessible, picture } from "./portal";

const INTERVAL_S = 2;

test("counts agree everywhere, and the report has the minutes that the websites were down", async ({ page, cluster }) => {
  test.setTimeout(480_000);
  const { api, cli, serve } = cluster;
  const [hook, messages] = inbox();
  const hookUrl = await serve(hook);
  await cli("settings", "set", `outgoing.allow=${new URL(hookUrl).host}`);
  await put(api, "channels/ops", { type: "webhook", url: hookUrl });
  await put(api, "receivers/ops", { channels: ["ops"] });
  await cli("settings", "set", "alertmanager.default_receiver=ops");
  /** How many of its next checks each website fails. */
  const failing: Record<string, number> = {};
  const add = async (name: string) => {
    const url = await serve((_, response) => {
      failing[name] = (failing[name] ?? 0) - 1;
      response.writeHead(failing[name] >= 0 ? 500 : 200).end();
    });
    await cli("monitor", "http", url, "--name", name);
  };
  const monitors = async (): Promise<{ id: string; title: string; state: string }[]> =>
    JSON.parse(await cli("monitor", "list", "--output", "json")).items;
  const states = async () => Object.fromEntries((await monitors()).map(({ title, state }) => [title, state]));
  const row = (table: string, name: string | RegExp) =>
    page.getByRole("region", { name: table, exact: true }).getByRole("row").filter({ hasText: name });

  await test.step("one website fails for a minute; another is added, fails for half a minute and is removed", async () => {
    for (const name of ["Shop A", "Gate B", "Behind C", "Slow D", "Patched E", "Quiet F"]) await add(name);
    await hurryRules(api, "http");
    await expect.poll(async () => Object.values(await states())).toEqual(Array(6).fill("up"));
    failing["Shop A"] = 60 / INTERVAL_S;
    await add("Trial G");
    await expect.poll(states).toMatchObject({ "Trial G": "up" });
    failing["Trial G"] = 30 / INTERVAL_S;
    await expect.poll(() => messages.filter((it) => it.startsWith("resolved WebsiteDown"))).toHaveLength(2);
    await cli("monitor", "http", "--remove", "Trial G");

    await page.goto("/report");
    const download = async (card: string) => {
      const saved = page.waitForEvent("download");
      await page.getByRole("heading", { name: card, level: 2 }).locator("..").getByRole("button").click();
      const lines = readFileSync(await (await saved).path(), "utf8").trim().split("\r\n");
      return lines.slice(1).map((line) => line.split(","));
    };
    await expect(row("Monitors", "Trial G")).toContainText("(removed)");
    const minutes = Object.fromEntries((await download("Monitors")).map(([title, , , down]) => [title, Number(down)]));
    // The CSV has tenths of a minute, and an outage is as exact as its checks.
    const about = (expected: number) => expect.closeTo(expected, 0.6);
    expect(minutes).toEqual({ "Shop A": about(1), "Trial G (removed)": about(0.5), "Gate B": 0, "Behind C": 0, "Slow D": 0, "Patched E": 0, "Quiet F": 0 });
    expect((await download("Outages")).map((it) => [it[0], Number(it[4])])).toEqual([["Trial G", about(0.5)], ["Shop A", about(1)]]);
    const report = await (await api.get("/api/v1/availability?monitors=true")).json();
    const project = report.items.find((it: { project: string }) => it.project === "default");
    const observed = report.monitors.reduce((sum: number, it: { observed_seconds: number }) => sum + it.observed_seconds, 0);
    expect(Math.abs(project.down_seconds - 90)).toBeLessThanOrEqual(4 * INTERVAL_S);
    expect(project.availability).toBeCloseTo(1 - 90 / observed, 1);
    await expectAccessible(page);
    await picture(page, "report");
  });

  await test.step("three go down, one behind a parent; one is degraded and one in maintenance", async () => {
    const all = await monitors();
    const id = (title: string) => all.find((it) => it.title === title)?.id ?? "";
    await put(api, "dependencies/gate", { parent: id("Gate B"), monitors: [id("Behind C")] });
    await cli("maintenance", "start", "Patched E", "--for", "1h");
    const { address } = await (await api.get(`/api/v1/monitors/${id("Slow D")}`)).json();
    const rule = { alert: "Slow", expr: `probe_success{instance="${address}"} == 1`, labels: { severity: "warning" } };
    await put(api, "rule-groups/slow", { project: "default", rules: [rule] });
    for (const name of ["Shop A", "Gate B", "Behind C", "Patched E"]) failing[name] = Number.POSITIVE_INFINITY;
    const firing = async () => JSON.parse(await cli("alert", "list", "--state", "firing", "--output", "json")).items.map((it: { name: string }) => it.name).sort();
    await expect.poll(firing, { timeout: 150_000 }).toEqual(["DependencyDown", "Slow", "WebsiteDown"]);
    expect(await states()).toEqual({ "Shop A": "down", "Gate B": "down", "Behind C": "down", "Slow D": "degraded", "Patched E": "maintenance", "Quiet F": "up" });
  });

  await test.step("overview, lists, project, report and command line agree", async () => {
    await page.goto("/");
    await expect(page.getByRole("status").filter({ hasText: "critical alerts" })).toContainText(/2 critical.*1 warning.*3 monitors are down.*2 monitors are up/);
    await expect(row("Projects", "Default")).toContainText(/2 \/ 6.*2 critical.*1 non-critical/);
    await expect(row("Projects", "Default")).toContainText(/Shop A HTTP 500 · since [^·]+ · nobody is handling it/);
    await expect(row("Projects", "Default")).toContainText("depends on Gate B");
    const read = async (path: string) => (await (await api.get(`/api/v1/${path}`)).json()).items;
    const outage = (await read("outages")).find((it: { title: string }) => it.title === "Gate B");
    const event = (await read(`monitors/${outage.id}/events`)).find((it: { outage: boolean }) => it.outage);
    expect(outage.since).toBe(event.from);
    await expect(entry(page, "Alerts")).toContainText("3");
    await picture(page, "counts-overview");

    await page.goto("/monitors");
    await expect(page.getByText("6 monitors, the worst first")).toBeVisible();
    await expect(page.getByRole("group", { name: "Filter by state" })).toHaveText(/Down3Degraded1Maintenance1Up1/);
    await expect(row("Monitors", "Behind C")).toHaveCount(0);
    await picture(page, "counts-monitors");
    await row("Monitors", "Gate B").getByRole("link", { name: "1 monitor behind it is affected" }).click();
    await expect(row("Monitors", "Behind C")).toHaveCount(1);

    await page.goto("/alerts");
    await expect(page.getByRole("group", { name: "Filter by acknowledgement" })).toContainText("Unacknowledged3");
    await expect(page.getByRole("group", { name: "Filter by state" })).toContainText("Firing3");
    await picture(page, "counts-alerts");

    await page.goto("/projects/default");
    await expect(page.getByRole("status").first()).toContainText("3 of 6 monitors are down");
    await expect(page.getByRole("definition").filter({ hasText: "2 / 6" })).toBeVisible();
    await expect(page.getByRole("definition").filter({ hasText: "2 critical" })).toContainText("1 non-critical");

    await page.goto("/report");
    await expect(row("Outages", "Since")).toHaveCount(3);
    await expect(row("Outages", "Behind C")).toContainText("Gate B was down too");

    const [list, alerts] = [await cli("monitor", "list"), await cli("alert", "list")];
    expect(["down", "degraded", "maintenance", "up"].map((it) => list.match(new RegExp(`^${it} `, "gm"))?.length)).toEqual([3, 1, 1, 1]);
    expect(alerts.match(/^\w+ +firing /gm)).toHaveLength(3);
    expect(`${list}${alerts}`.split("\n").filter((line) => line.length > 100)).toEqual([]);
  });
});

/** A machine is watched by the line and the token that the portal shows: the real agent takes them. */
import { execFile, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { APIRequestContext, Locator, Page } from "@playwright/test";
import { ended } from "./ownNode";
import { expect, expectAccessible, expectNoSidewaysScroll, LONG, picture, save, test } from "./portal";

const program = process.env.WATCHKEEP_TEST_BIN;
/** No node and no sample host of the demo is here. */
const address = "127.0.0.77";
const name = `db-${Date.now().toString(36)}`;
const probes = `probes-${Date.now().toString(36)}`;
/** Its name and port are all that a host knows a Redis by. */
const redis = `process.title = "redis-server"; require("node:net").createServer().listen(6379, "${address}")`;
/** Declared, and without an agent. All are where the real one is, so that nobody else is scraped for them. */
const fleet = Array.from({ length: 100 }, (_, at) => ({
  kind: "host",
  name: `${name}-${at + 1}`,
  labels: { rack: at < 20 ? name : "other" },
  spec: { agent: (at + 1).toString(16).padStart(32, "0"), address },
}));

test.skip(!program, "WATCHKEEP_TEST_BIN names no program");

/** Enrols the real agent as the portal says, and runs it until `use` is done with its page. */
async function withHost(page: Page, api: APIRequestContext, use: (panel: Locator) => Promise<void>) {
  await page.goto("/hosts");
  await page.getByRole("button", { name: "Add Linux machines" }).click();
  const dialog = page.getByRole("dialog", { name: "Add Linux machines" });
  await expect(dialog.getByLabel("Number of machines")).toBeFocused();
  await expectAccessible(page);
  await page.keyboard.press("Enter");
  const shown = dialog.locator("pre");
  const token = (await shown.nth(1).textContent()) ?? "";
  const line = (await shown.first().textContent()) ?? "";
  await expectAccessible(page);
  await picture(page, "hosts-add");
  await dialog.getByRole("button", { name: "Done" }).click();

  // The script would change this machine: it is fetched, and what it would run is run beside it.
  const [command = "", servers = ""] = line.split(" --server ");
  expect(command).toContain("then eval ");
  const fetched = command.replace("sudo ", "").replace("then eval ", "then printf %s ");
  const { stdout: script } = await promisify(execFile)("sh", ["-ec", fetched]);
  expect(script).toContain("agent install");
  const home = mkdtempSync(join(tmpdir(), "host-"));
  const file = join(home, "host.token");
  writeFileSync(file, token, { mode: 0o600 });
  const args = ["agent", "--server", servers, "--token-file", file];
  const more = ["--listen", address, "--name", name, "--data-dir", join(home, "data")];
  const server = spawn(process.execPath, ["-e", redis], { stdio: "ignore" });
  const agent = spawn(program ?? "", [...args, ...more], { cwd: home, stdio: "ignore" });
  try {
    const row = page.getByRole("row").filter({ hasText: name });
    await expect(row).toContainText("Up");
    await expect(row).toContainText(address);
    await expectNoSidewaysScroll(page);
    await picture(page, "hosts");
    await row.getByRole("link", { name }).click();
    await expect(page.getByRole("heading", { name, level: 1 })).toBeVisible();
    const panel = page.getByRole("main");
    await use(panel);
  } finally {
    // It would request the host that is deleted below.
    await page.close();
    // Before the agent, whose address they have.
    const gone = fleet.map(({ kind, name }) => ({ kind, name, delete: true }));
    await api.post("/api/v1/apply", { data: gone });
    server.kill();
    await ended(agent);
    rmSync(home, { recursive: true, force: true });
    await api.delete(`/api/v1/exporters/${probes}`);
    await api.delete(`/api/v1/packs/redis/services/redis-${name}`);
    await api.delete(`/api/v1/hosts/${name}`);
    await api.delete("/api/v1/projects/default");
  }
}

test("a host enrols by what is shown, and its graphs are there", ({ page, api }) =>
  withHost(page, api, async (panel) => {
    await expect(panel.getByText("Linux")).not.toHaveCount(0);
    await expect(panel.getByRole("figure", { name: "CPU usage" })).toBeVisible();
    await expectAccessible(page);
    await picture(page, "host");
  }));

test("what runs on a host is monitored, and an exporter is installed there", LONG, ({ page, api, place }) =>
  withHost(page, api, async (panel) => {
    await monitored(page, api);

    // An exporter beside it. First without what it reads, so that its own words are seen.
    await panel.getByRole("link", { name: "Install an exporter" }).click();
    const form = page.getByRole("dialog", { name: "Install an exporter" });
    await form.getByRole("combobox", { name: "Program" }).click();
    await page.getByRole("option", { name: /blackbox_exporter/ }).click();
    await form.getByRole("textbox", { name: "Name", exact: true }).fill(probes);
    await expectAccessible(page);
    await picture(page, "exporter-new");
    await save(page);
    const one = page.getByRole("dialog", { name: probes });
    const here = one.getByRole("row").filter({ hasText: name });
    await expect(here).toContainText("Failing");
    await expect(one.getByText(`Installed by ${place.user} on`)).toBeVisible();
    await expect(one.getByRole("row", { name: /blackbox\.yml/ })).toBeVisible();
    await expectAccessible(page);
    await picture(page, "exporter-failing");

    // Twenty of a hundred more are to have it, and each says why it cannot.
    expect((await api.post("/api/v1/apply", { data: fleet })).ok()).toBe(true);
    const began = Date.now();
    await one.getByRole("button", { name: "Install on more machines" }).click();
    const more = page.getByRole("dialog", { name: `Install ${probes} on more machines` });
    await more.getByRole("combobox", { name: "Machines by label" }).fill(`rack="${name}"`);
    await page.keyboard.press("Enter");
    await more.getByRole("button", { name: "Check the machines" }).click();
    await expect(more.getByText("Its agent has not reported yet.")).toHaveCount(20);
    console.log(`3 clicks, ${(Date.now() - began) / 1000} s: why 20 of 100 hosts cannot run an exporter`);
    await expect(more.getByRole("button", { name: "Start on 0 machines" })).toBeDisabled();
    await expectAccessible(page);
    await picture(page, "exporter-more");
    await more.getByRole("button", { name: "Cancel" }).click();

    // tests/it puts one right, and sees it run.
    await page.goto(`/hosts/${name}`);
    await panel.getByRole("button", { name: `Remove ${probes}` }).click();
    const last = page.getByRole("dialog", { name: `Remove ${probes} from ${name}` });
    await last.getByRole("button", { name: "Apply" }).click();
    await expect(panel.getByRole("link", { name: probes })).toHaveCount(0);
  }));

/** What was found on the host is monitored by one click and a form that is filled in, and goes as a whole. */
async function monitored(page: Page, api: APIRequestContext) {
  const service = `redis-${name}`;
  const apply = async (title: string) => {
    const review = page.getByRole("dialog", { name: title });
    await review.getByRole("button", { name: "Apply" }).click();
    await expect(review).toHaveCount(0);
  };
  await page.getByRole("link", { name: `Monitor Redis and Valkey on ${name}` }).click();
  const form = page.getByRole("dialog", { name: "Redis and Valkey", exact: true });
  await expect(form.getByRole("textbox", { name: "Server address" })).toHaveValue(/^redis:\/\/127\./);
  await expectAccessible(page);
  await picture(page, "pack-found");
  await save(page);
  await expect(page.getByRole("main").getByRole("link", { name: service })).toBeVisible();

  await page.goto("/packs/redis");
  await page.getByRole("button", { name: `Stop monitoring ${service}` }).click();
  await apply(`Stop monitoring ${service}?`);
  for (const gone of [`exporters/${service}`, "rule-groups/redis", "dashboards/redis"]) {
    expect((await api.get(`/api/v1/${gone}`)).status(), gone).toBe(404);
  }
  await page.goto(`/hosts/${name}`);
}

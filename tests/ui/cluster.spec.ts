/** The cluster's members: who they are, letting a machine in, and what a removal would cost. */
import { expect, expectAccessible, LONG, picture, test } from "./portal";

test("each node has one row, and its id and hash are folded away", async ({ page, api }) => {
  const { items } = await (await api.get("/api/v1/members")).json();
  await page.goto("/system/cluster");
  const list = page.getByRole("region", { name: "Nodes", exact: true });
  await expect(list.getByRole("row")).toHaveCount(items.length + 1);
  await expect(list.getByText("Leader", { exact: true })).toHaveCount(1);
  for (const { id, name, address } of items) {
    const row = list.getByRole("row").filter({ hasText: name });
    await expect(row).toContainText(address);
    await expect(page.getByText(`ID ${id}`)).toBeHidden();
  }
  await page.getByRole("button", { name: "IDs and hashes" }).click();
  await expect(page.getByText(/ID \d+, state hash [0-9a-f]{10}/)).toHaveCount(items.length);
  await expect(page.getByText("have different data")).toBeHidden();
  await picture(page, "members");
});

test("memory, samples and disk of every node are drawn, over a time that the address keeps", LONG, async ({ page, api }) => {
  const { nodes } = await (await api.get("/api/v1/status")).json();
  const measured = async () => {
    const query = 'count(watchkeep_data_disk_size_bytes{job="watchkeep"})';
    const { data } = await (await api.get("/prometheus/api/v1/query", { params: { query } })).json();
    return Number(data.result[0]?.value[1] ?? 0);
  };
  await expect.poll(measured).toBe(nodes.length);
  await page.goto("/system/cluster?from=now-15m");
  const figure = (name: string) => page.getByRole("figure", { name, exact: true });
  // Every program of every node is a line: the first few are named at once.
  await figure("Memory of the programs").getByRole("button", { name: /\d more$/ }).click();
  for (const { name } of nodes) {
    await expect(figure("Memory of the programs").getByRole("button", { name: new RegExp(`^${name} watchkeep .*MiB$`) })).toBeVisible();
    await expect(figure("Data disk used").getByRole("button", { name: new RegExp(`^${name} [\\d.]+ %$`) })).toBeVisible();
  }
  await expect(figure("Samples per second").getByRole("button", { name: /\/s$/ }).first()).toBeVisible();
  await page.getByRole("radiogroup", { name: "Time range" }).getByText("6 h").click();
  await expect(page).toHaveURL(/from=now-6h/);
  // Nothing half under the bar at the top.
  await page.evaluate(() => window.scrollTo(0, 0));
  await expectAccessible(page);
  await figure("Memory of the programs").scrollIntoViewIfNeeded();
  await picture(page, "cluster-graphs");
});

test("by keyboard: a token for a new machine, with what to run there; then it is revoked", async ({ page, api }) => {
  const address = "127.0.0.78";
  await page.goto("/system/cluster");
  const add = page.getByRole("button", { name: "Add a node" });
  await expect(add).toBeVisible();
  await add.focus();
  await page.keyboard.press("Enter");
  const dialog = page.getByRole("dialog", { name: "Add a node" });
  const field = dialog.getByLabel("Address of the new machine");
  await expect(field).toBeFocused();
  await page.keyboard.type("not; an address");
  await page.keyboard.press("Enter");
  await expect(dialog.getByText(/^Enter an address like/)).toBeVisible();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.type(address);
  await expectAccessible(page);
  await page.keyboard.press("Enter");
  const command = dialog.locator("pre");
  await expect(command).toContainText("watchkeep up --cluster ");
  await expect(command).toContainText(`,${address} --token-file node.token`);
  const [, token = ""] = /END'\n(.*)\nEND/.exec((await command.textContent()) ?? "") ?? [];
  expect(token).toMatch(/^wk1\./);
  await expectAccessible(page);
  await picture(page, "member-added");
  await expect(dialog.getByRole("button", { name: "Done" })).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(dialog).toBeHidden();
  // What is shown from now on has no secret in it.
  const { items } = await (await api.get("/api/v1/join-tokens")).json();
  const made = items.find(({ id }: { id: string }) => token.includes(`.${id}.`));
  expect(made?.state).toBe("valid");
  expect(JSON.stringify(items)).not.toContain(token);
  await page.getByRole("button", { name: /join tokens?/ }).click();
  await page.getByRole("button", { name: `Revoke token ${made.id}` }).click();
  await expect(page.getByRole("button", { name: `Revoke token ${made.id}` })).toBeHidden();
});

test("a removal says what is lost, and nothing happens before it is confirmed", LONG, async ({ page, api }) => {
  const members = async () => (await (await api.get("/api/v1/members")).json()).items;
  const [{ name }] = await members();
  await page.goto("/system/cluster");
  await page.getByRole("button", { name: `Remove ${name}` }).click();
  const dialog = page.getByRole("dialog", { name: `Remove ${name} from the cluster?` });
  await expect(dialog.getByText("Its copy of the data; 2 nodes still have one.")).toBeVisible();
  await expect(dialog.getByText("The cluster cannot tolerate another node failure.")).toBeVisible();
  await expect(dialog.getByText(/^The programs that run on it: .*alertmanager/)).toBeVisible();
  await expect(dialog.getByText("only as a new node")).toBeVisible();
  await expect(dialog.getByRole("button", { name: "Cancel" })).toBeFocused();
  await expectAccessible(page);
  await picture(page, "member-removal");
  await page.keyboard.press("Enter");
  await expect(dialog).toBeHidden();
  for (const member of await members()) expect(member.state).toBe("settled");
});

test("a removal that would end the cluster is refused, and the page says why", LONG, async ({ page, tolerated }) => {
  tolerated.push(/status of 409/);
  await page.goto("/system/cluster");
  await page.route("**/api/v1/members/*", (route) =>
    route.fulfill({
      status: 409,
      contentType: "application/problem+json",
      body: JSON.stringify({ status: 409, code: "WK-2036", title: "Conflict", detail: "without it there is no quorum" }),
    }),
  );
  await page.getByRole("button", { name: /^Remove / }).first().click();
  await page.getByRole("dialog").getByRole("button", { name: /^Remove / }).click();
  await expect(page.getByRole("dialog").getByText("WK-2036")).toBeVisible();
});

test("an upgrade says how far every node is and what it waits for, and can be stopped", async ({ page }) => {
  const node = (name: string, state: string, why = "") => ({ id: name, name, state, why });
  const plan = {
    to: { version: "9.8.7", sha256: "0".repeat(64), level: 3 },
    rehearsal: false,
    by: "admin",
    since: new Date().toISOString(),
    state: "running",
    why: "",
    waits: { node: "n2", on: "program", program: "alertmanager" },
    nodes: [node("n1", "done"), node("n2", "exchanging"), node("n3", "ready")],
  };
  let shown: object = { plan, back: null };
  await page.route("**/api/v1/upgrade", (route) => {
    if (route.request().method() === "DELETE") {
      const why = "stopped by admin";
      const back = { version: "9.8.6", sha256: "1".repeat(64), level: 3 };
      shown = { plan: { ...plan, state: "stopped", why, waits: null }, back };
    }
    return route.fulfill({ json: shown });
  });
  await page.goto("/system/cluster");
  const list = page.getByRole("region", { name: "Upgrade to 9.8.7" });
  await expect(list.getByRole("row")).toHaveCount(4);
  await expect(list.getByRole("row").filter({ hasText: "n2" })).toContainText("Upgrading");
  await expect(page.getByText("Waiting for alertmanager on n2 to restore its state.")).toBeVisible();
  await expectAccessible(page);
  await picture(page, "upgrade");
  await page.getByRole("button", { name: "Stop the upgrade" }).click();
  await expect(page.getByText("stopped by admin")).toBeVisible();
  await page.getByRole("button", { name: "Return to 9.8.6" }).click();
  const dialog = page.getByRole("dialog", { name: "Return to 9.8.6?" });
  await expect(dialog.getByRole("button", { name: "Cancel" })).toBeFocused();
  await expectAccessible(page);
});

test("an upgrade starts from a file, and one that is no program is refused", async ({ page, tolerated }) => {
  tolerated.push(/upgrade\/file/, /status of 4\d\d/);
  await page.goto("/system/cluster");
  await page.getByRole("button", { name: "Upgrade", exact: true }).click();
  const dialog = page.getByRole("dialog", { name: "Upgrade" });
  await dialog.locator("input[type=file]").setInputFiles({ name: "notes.txt", mimeType: "text/plain", buffer: Buffer.from("no program") });
  await dialog.getByRole("button", { name: "Start" }).click();
  await expect(dialog.getByRole("alert")).toContainText("WK-2041");
  await expectAccessible(page);
  await picture(page, "upgrade-start");

  // The binary has hundreds of megabytes; the system tests send it.
  const sha256 = "2".repeat(64);
  await page.route("**/api/v1/upgrade/file?*", (route) => route.fulfill({ json: { binary: { version: "9.8.7", sha256 } } }));
  await page.route("**/api/v1/upgrade", (route) => route.fulfill({ json: {} }));
  await dialog.getByLabel(/^Only test the file/).check();
  const started = page.waitForRequest((request) => request.method() === "POST" && request.url().endsWith("/upgrade"));
  await dialog.getByRole("button", { name: "Start" }).click();
  expect((await started).postDataJSON()).toEqual({ sha256, rehearsal: true });
  await expect(dialog).toBeHidden();
});

test("downloads show their progress, and optional programs are offered", async ({ page, api }) => {
  const status = await (await api.get("/api/v1/status")).json();
  const download = { node: "1", name: "thanos", version: "0.42.4", arch: "amd64", bytes: 2 ** 24, total_bytes: 2 ** 26 };
  await page.route("**/api/v1/status", (route) => route.fulfill({ json: { ...status, downloads: [download], offered: ["grafana"] } }));
  await page.goto("/system/cluster");
  await expect(page.getByRole("progressbar", { name: "thanos" })).toHaveAttribute("aria-valuenow", "25");
  await expectAccessible(page);
  await picture(page, "downloads");
  const planned = page.waitForRequest(/\/api\/v1\/apply\?/);
  await page.getByRole("button", { name: "Add Grafana" }).click();
  expect((await planned).postData()).toContain('"download":["grafana"]');
  await expect(page.getByRole("dialog", { name: "Add Grafana" })).toContainText("Settings default will be changed.");
});

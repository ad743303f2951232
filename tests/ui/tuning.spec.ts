/** Thresholds, maintenance and dependencies, where the monitors are. Clicks are counted from the overview. */
import { counting } from "./hand";
import { lookAt } from "./looks";
import { cleanUp, entry, expect, expectAccessible, hostAt, picture, test } from "./portal";

lookAt([{ name: "maintenance", path: "/maintenance", en: "Silences and maintenance", zh: "静默与维护" }]);

cleanUp(async (api) => {
  for (const kind of ["thresholds", "maintenances", "dependencies"]) {
    const { items } = await (await api.get(`/api/v1/${kind}`)).json();
    for (const { name } of items) await api.delete(`/api/v1/${kind}/${name}`);
  }
  await api.delete("/api/v1/targets/patched");
});

test("one host gets another disk threshold in four clicks", async ({ page, api }) => {
  const counts = await counting(page);
  await page.goto("/");
  await entry(page, "Monitors").click();
  await page.getByRole("link", { name: "sample-2" }).click();
  await page.getByRole("button", { name: /^DiskAlmostFull </ }).click();
  await expect(page.getByRole("textbox", { name: "DiskAlmostFull < …" })).toBeFocused();
  await page.keyboard.type("0.02");
  await picture(page, "threshold");
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await expect(page.getByRole("button", { name: "DiskAlmostFull < 0.02" })).toBeVisible();
  expect((await counts()).pointer).toBe(4);
  await expectAccessible(page);
  await picture(page, "monitor-machine");
  await expect.poll(async () => (await api.get("/prometheus/api/v1/rules")).text()).toContain("0.02");
});

test("Save stays in place while a threshold's preview loads", async ({ page }) => {
  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  await page.route("**/preview", async (route) => {
    await released;
    await route.continue();
  });
  await page.goto("/monitors");
  await page.getByRole("link", { name: "sample-2" }).click();
  await page.getByRole("button", { name: /^DiskAlmostFull </ }).click();
  const dialog = page.getByRole("dialog");
  const save = dialog.getByRole("button", { name: "Save", exact: true });
  // A trial click waits until the dialog has finished opening.
  await save.click({ trial: true });
  const before = await save.boundingBox();
  await expect(dialog.getByRole("figure")).toBeHidden();
  release();
  await expect(dialog.getByRole("figure")).toBeVisible();
  expect((await save.boundingBox())?.y).toBeCloseTo(before?.y ?? Number.NaN, -1);
});

test("five hosts get a weekly maintenance in nine clicks, and a parent; both are edited", async ({ page, api, place }) => {
  const targets = [70, 71, 72, 73, 74].map((last) => `${hostAt(place, last)}:9100`);
  const spec = { job: "node", project: "payments", targets };
  expect((await api.put("/api/v1/targets/patched", { data: { spec } })).ok()).toBe(true);
  const counts = await counting(page);
  const bar = page.getByRole("region", { name: "Selected monitors" });
  await page.goto("/");
  await entry(page, "Monitors").click();
  for (const address of targets) await page.getByRole("checkbox", { name: `Select ${address}` }).click();
  await bar.getByRole("button", { name: "Maintenance" }).click();
  await page.getByText("Weekly", { exact: true }).click();
  await expect(page.getByRole("dialog").getByRole("listitem").nth(1)).toBeVisible();
  await expectAccessible(page);
  await picture(page, "maintenance-new");
  await page.getByRole("button", { name: "Schedule", exact: true }).click();
  await expect(page.getByText("Maintenance is scheduled for 5 monitors.")).toBeVisible();
  expect((await counts()).pointer).toBe(9);

  await bar.getByRole("button", { name: "Depends on" }).click();
  await page.getByRole("combobox", { name: "Parent" }).fill("sample-2");
  await page.getByRole("option", { name: /sample-2/ }).click();
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await expect(page.getByText("5 monitors now depend on sample-2.")).toBeVisible();

  await page.goto("/maintenance");
  await expect(page.getByText(/^Weekly; next: .* \(UTC\)$/)).toBeVisible();
  await expect(page.getByText("Behind sample-2")).toBeVisible();
  await picture(page, "maintenance-list");

  const dialog = page.getByRole("dialog");
  const specOf = async (kind: string) => (await (await api.get(`/api/v1/${kind}`)).json()).items[0].spec;
  const before = await specOf("maintenances");
  await page.getByRole("button", { name: "Edit", exact: true }).first().click();
  await dialog.getByRole("combobox", { name: "Monitors" }).fill("sample-2");
  await page.getByRole("option", { name: /^sample-2/ }).click();
  await dialog.getByRole("textbox", { name: "Reason" }).fill("Patch night");
  await expectAccessible(page);
  await picture(page, "maintenance-edit");
  await dialog.getByRole("button", { name: "Save", exact: true }).click();
  await expect(page.getByRole("group", { name: "Patch night" })).toBeVisible();
  const monitors = [...before.monitors, expect.stringContaining("sample-host-2")];
  expect(await specOf("maintenances")).toMatchObject({ ...before, title: "Patch night", monitors });

  // The last of the five takes the parent's place.
  const parent = `${hostAt(place, 74)}:9100`;
  await page.getByRole("group", { name: "Behind sample-2" }).getByRole("button", { name: "Edit" }).click();
  // A dialog takes the focus as it opens, and a trial click waits for that.
  await dialog.getByRole("combobox", { name: "Parent" }).click({ trial: true });
  await dialog.getByRole("combobox", { name: "Monitors" }).press("Backspace");
  await dialog.getByRole("combobox", { name: "Parent" }).fill(parent);
  await page.getByRole("option", { name: parent }).click();
  await dialog.getByRole("button", { name: "Save", exact: true }).click();
  await expect(page.getByText(`4 monitors now depend on ${parent}.`)).toBeVisible();
  await expect(page.getByRole("group", { name: `Behind ${parent}` })).toBeVisible();

  await page.getByRole("button", { name: "Add maintenance" }).click();
  await dialog.getByRole("textbox", { name: "Reason" }).fill("New cable");
  await dialog.getByRole("combobox", { name: "Monitors" }).fill(parent);
  await page.getByRole("option", { name: parent }).click();
  await page.keyboard.press("Tab");
  await dialog.getByRole("button", { name: "Start now" }).click();
  await expect(page.getByRole("group", { name: "New cable" })).toContainText("Active");
});

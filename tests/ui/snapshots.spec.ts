/** Backups. A backup ticks off a first step for good, so this file sorts after `first.spec.ts`. */
import { statSync } from "node:fs";
import { expect, expectAccessible, picture, test } from "./portal";

test("backups are set up, made at once and downloaded", async ({ page, api, tolerated }) => {
  tolerated.push(/api\/v1\/apply/, /status of 4\d\d/);
  await page.goto("/system/cluster");
  await expect(page.getByText("No backups are scheduled.")).toBeVisible();
  await page.getByRole("button", { name: "Set up backups" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("textbox", { name: "Passphrase" }).fill("correct horse battery");
  await dialog.getByLabel("Interval").fill("5s");
  await dialog.getByRole("button", { name: "Save" }).click();
  await expect(dialog.getByLabel("Interval")).toHaveAccessibleDescription(/must be at least 60 s/);
  await expectAccessible(page);
  await picture(page, "backup-schedule");
  await dialog.getByLabel("Interval").fill("12h");
  await dialog.getByRole("button", { name: "Save" }).click();
  await expect(page.getByText("1 kept")).toBeVisible();
  await page.getByRole("button", { name: "Back up now" }).click();
  await expect(page.getByText("2 kept")).toBeVisible();
  await picture(page, "backups");

  await page.getByRole("button", { name: "Download", exact: true }).click();
  await dialog.getByRole("textbox", { name: "Passphrase" }).fill("口令至少需要十二个字符才可以");
  const download = page.waitForEvent("download");
  await dialog.getByRole("button", { name: "Download" }).click();
  expect((await download).suggestedFilename()).toMatch(/^watchkeep-[\d-]+\.wkbackup$/);
  expect(statSync(await (await download).path()).size).toBeGreaterThan(1000);

  const { spec, revision } = await (await api.get("/api/v1/settings/default")).json();
  const data = { spec: { ...spec, backups: undefined } };
  await expect(await api.put("/api/v1/settings/default", { data, headers: { "If-Match": `"${revision}"` } })).toBeOK();
});

/** A job that reports: added by its form, called at the address on its page, and given a new one. */
import { cleanUp, expect, expectAccessible, picture, save, test } from "./portal";

test.use({ timezoneId: "Asia/Shanghai" });

const NAME = "nightly-backup";
cleanUp(async (api) => void (await api.delete(`/api/v1/packs/job/services/${NAME}`)));

test("a job's page has its address, its last output, and why it is down", async ({ page, request, api }) => {
  await page.goto("/monitors/add");
  await page.getByRole("link", { name: /^Scheduled job/ }).click();
  const form = page.getByRole("dialog", { name: "Scheduled jobs" });
  await form.getByRole("textbox", { name: "Name" }).fill(NAME);
  await form.getByRole("textbox", { name: "Schedule" }).fill("30 2 * * *");
  await expect(form.getByRole("textbox", { name: "Time zone" })).toHaveValue("Asia/Shanghai");
  // Receipts outlast the test, and scope.spec.ts expects those of the web shop to name no other team's channel.
  await form.getByRole("combobox", { name: "Project" }).fill("Pay");
  await page.getByRole("option", { name: "Payments" }).click();
  await picture(page, "job-new");
  await save(page);

  const state = page.getByRole("region", { name: "State" });
  await expect(state).toContainText("Waiting for a report");
  const line = page.getByText(/curl .*\/ping\//);
  await expect(line).toBeInViewport();
  const address = /https?:[^']+/.exec(await line.innerText())?.[0] ?? "";
  expect((await request.post(`${address}/3`, { data: "copying\n<b>no space left</b>" })).status()).toBe(200);
  await expect(page.getByRole("region", { name: "Output of the last run" })).toContainText("<b>no space left</b>");
  await expect(state).toContainText("Failed with exit code 3");
  await expectAccessible(page);
  await picture(page, "job-failed");

  // The alert of a rule that is deleted would stay for minutes, in the tests that follow.
  const alerts = async () => (await (await api.get("/api/v1/alerts?q=JobFailed")).json()).total;
  await expect.poll(alerts).toBe(1);
  await request.get(address);
  await expect.poll(alerts).toBe(0);

  await page.getByRole("button", { name: "Edit", exact: true }).click();
  await page.getByRole("button", { name: "Give it a new address…" }).click();
  await page.getByRole("checkbox", { name: /new address/ }).check();
  await expectAccessible(page);
  await picture(page, "job-edit");
  await save(page);
  await expect(line).not.toContainText(address);
  expect((await request.get(address)).status()).toBe(404);
});

const SENDER = "cron-metrics";
cleanUp(async (api) => void (await api.delete(`/api/v1/jobs/${SENDER}`)));

test("a sender's page has its token, and why a push was refused", async ({ page, request, api }) => {
  // Without the pack's rules: their alert would outlast the test.
  const spec = { project: "payments", schedule: "1d", push: {} };
  const document = { kind: "job", name: SENDER, spec };
  expect((await api.put(`/api/v1/jobs/${SENDER}`, { data: document })).ok()).toBe(true);
  await page.goto(`/monitors/job:${SENDER}`);
  const pushes = page.getByRole("main");
  const token = pushes.getByText(/^[\da-f-]{36}$/);
  const address = await pushes.getByText(/\/push$/).innerText();
  const headers = { authorization: `Bearer ${await token.innerText()}` };
  const push = async (data: string) => (await request.put(`${address}/metrics/job/cron`, { headers, data })).status();
  expect(await push("rows 1,5")).toBe(400);
  await expect(pushes).toContainText("line 1: the value must be a number");
  await expectAccessible(page);
  await picture(page, "sender");

  await page.getByRole("button", { name: "Edit", exact: true }).click();
  await page.getByRole("checkbox", { name: /new token/ }).check();
  await picture(page, "sender-edit");
  await save(page);
  await expect.poll(() => push("rows 1.5")).toBe(401);
});

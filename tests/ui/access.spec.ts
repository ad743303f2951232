/** Accounts and tokens, one's own sessions and password, and the audit of all of it. */
import { expect, expectAccessible, expectNoSidewaysScroll, LONG, picture, test } from "./portal";

const stem = `acc-${Date.now().toString(36)}`;

test.afterAll(async ({ playwright, place, signedIn }) => {
  const api = await playwright.request.newContext({
    baseURL: place.url,
    storageState: signedIn,
    extraHTTPHeaders: { "X-WK-Request": "1", Origin: new URL(place.url).origin },
  });
  await api.delete(`/api/v1/users/${stem}`);
  await api.delete(`/api/v1/contacts/${stem}`);
  await api.delete(`/api/v1/tokens/${stem}`);
  await api.delete(`/api/v1/projects/${stem}`);
  await api.dispose();
});

test("a person is invited, their account is changed and deleted, and each of it is recorded", async ({ page, api }) => {
  const project = { kind: "project", name: stem, spec: {} };
  expect((await api.put(`/api/v1/projects/${stem}`, { data: project })).ok()).toBe(true);
  await page.goto("/people");
  await expectNoSidewaysScroll(page);
  await expectAccessible(page);
  await picture(page, "users");
  await page.getByRole("link", { name: "Add person" }).click();
  const dialog = page.getByRole("dialog", { name: "Add person" });
  await dialog.getByRole("textbox", { name: "Name", exact: true }).fill(stem);
  await dialog.getByLabel("Create a sign-in").check();
  await expect(dialog.getByRole("textbox", { name: "Username" })).toHaveValue(stem);
  await dialog.getByRole("button", { name: "Save" }).click();
  await expect(dialog.getByText("Choose projects, or tick “All projects”.")).toBeVisible();
  await dialog.getByRole("combobox", { name: "Projects" }).fill(stem);
  await expect(page.getByRole("option", { name: stem, exact: true })).toBeVisible();
  await page.keyboard.press("Enter");
  // The list stays open for more.
  await dialog.getByRole("combobox", { name: "Projects" }).press("Tab");
  await expect(dialog.getByText(`Selects 1 project: ${stem}`)).toBeVisible();
  await expectAccessible(page);
  await picture(page, "user-new");
  await dialog.getByRole("button", { name: "Save" }).click();
  const password = await dialog.locator("code").innerText();
  expect(password.length).toBeGreaterThan(15);
  await expect(dialog).toContainText(`Role: Viewer. Scope: ${stem}.`);
  await picture(page, "user-created");
  await dialog.getByRole("button", { name: "Done" }).click();

  const made = await (await api.get(`/api/v1/users/${stem}`)).json();
  expect(made.spec.scope).toEqual([`project="${stem}"`]);
  const row = page.getByRole("row").filter({ hasText: stem });
  await row.getByRole("link", { name: "Add address" }).click();
  const drawer = page.getByRole("dialog", { name: stem });
  await expectAccessible(page);
  await picture(page, "user");
  const elsewhere = drawer.getByRole("group", { name: "Additional roles elsewhere" });
  await elsewhere.getByRole("button", { name: "Add a role elsewhere" }).click();
  await elsewhere.getByRole("combobox", { name: "Role" }).click();
  await page.getByRole("option", { name: "Operator" }).click();
  await drawer.getByRole("button", { name: "Save" }).click();
  await expect(elsewhere.getByText("Choose a scope: without one, the role would apply everywhere.")).toBeVisible();
  await elsewhere.getByRole("button", { name: "Write matchers instead" }).click();
  await elsewhere.locator('input[id*="-also-"]').fill(`project=${stem}-2`);
  await elsewhere.locator('input[id*="-also-"]').press("Enter");
  await expectAccessible(page);
  await expectNoSidewaysScroll(page);
  await picture(page, "user-elsewhere");
  await drawer.getByLabel("Phone number").fill("+49 30 123-4567");
  await drawer.getByRole("button", { name: "Save" }).click();
  await expect(row).toContainText(`Operator: ${stem}-2`);
  await expect(row).toContainText("+49301234567");
  await page.goto(`/system/users/${stem}`);
  await drawer.getByRole("button", { name: `Remove the role Operator for project="${stem}-2"` }).click();
  await drawer.getByLabel("Disabled").check();
  await drawer.getByRole("button", { name: "Save" }).click();
  await expect(row).toContainText("Disabled");
  expect((await (await api.get(`/api/v1/users/${stem}`)).json()).spec.also).toEqual([]);
  await row.getByRole("link", { name: stem }).click();
  await drawer.getByRole("button", { name: "Delete account" }).click();
  await page.getByRole("button", { name: `Delete ${stem}` }).click();
  await expect(row).not.toContainText("Disabled");

  const records = await (await api.get(`/api/v1/audit?q=${stem}`)).json();
  const verbs = records.items.map((record: { verb: string }) => record.verb);
  expect(verbs).toEqual(["change", "change", "change", "password-set", "change", "change", "change"]);
  expect(JSON.stringify(records)).not.toContain(password);
});

test("a token is made, shown once and revoked", LONG, async ({ page }) => {
  await page.goto("/system/users?tab=tokens");
  await page.getByRole("button", { name: "Create a token" }).click();
  const dialog = page.getByRole("dialog", { name: "New API token" });
  await dialog.getByRole("textbox", { name: "Name", exact: true }).fill(stem);
  await dialog.getByRole("checkbox", { name: "All projects" }).check();
  await dialog.getByRole("button", { name: "Create a token" }).click();
  await expect(dialog).toContainText("Role: Viewer. Scope: All projects.");
  await expect(dialog.locator("code")).toContainText(`.${stem}.`);
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Done" }).click();
  const row = page.getByRole("row").filter({ hasText: stem });
  await expect(row.getByText("never")).toBeVisible();
  await picture(page, "tokens");
  await row.getByRole("button", { name: `Revoke ${stem}` }).click();
  await expect(row).toBeHidden();
});

test("one's sessions are seen and ended, and the password is not changed by a wrong one", LONG, async ({
  page,
  place,
  playwright,
  tolerated,
}) => {
  tolerated.push(/status of 403/);
  const other = await playwright.request.newContext({ baseURL: place.url, userAgent: `${stem}-client` });
  const signed = await other.post("/api/v1/session", {
    data: { user: place.user, password: place.password },
    headers: { "X-WK-Request": "1", Origin: new URL(place.url).origin },
  });
  expect(signed.status()).toBe(201);
  await page.goto("/account");
  const row = page.getByRole("row").filter({ hasText: `${stem}-client` });
  await expect(row).toBeVisible();
  await expect(page.getByText("This session")).toBeVisible();
  await expectNoSidewaysScroll(page);
  await expectAccessible(page);
  await picture(page, "account");
  await row.getByRole("button", { name: /^End the session/ }).click();
  await expect(row).toBeHidden();
  expect((await other.get("/api/v1/session")).status()).toBe(401);

  await page.getByRole("textbox", { name: "Current password" }).fill("not the password");
  await page.getByRole("textbox", { name: "New password", exact: true }).fill("a new long password");
  await page.getByRole("textbox", { name: "New password again" }).fill("another long password");
  await page.getByRole("button", { name: "Change password" }).click();
  await expect(page.getByText("The passwords do not match.")).toBeVisible();
  await page.getByRole("textbox", { name: "New password again" }).fill("a new long password");
  await page.getByRole("button", { name: "Change password" }).click();
  await expect(page.getByText("That is not your current password.")).toBeVisible();
  await other.dispose();
});

test("the audit is filtered, opened with what changed, and verified", async ({ page, api }) => {
  for (const title of ["First", "Second"]) {
    const document = { kind: "project", name: stem, spec: { title } };
    expect((await api.put(`/api/v1/projects/${stem}`, { data: document })).ok()).toBe(true);
  }
  await page.goto(`/system/audit?q=${stem}&kind=project`);
  await expectNoSidewaysScroll(page);
  await expectAccessible(page);
  await picture(page, "audit");
  await page.getByRole("row").nth(1).getByRole("link").click();
  const drawer = page.getByRole("dialog", { name: /^Record/ });
  await expect(drawer.getByText("+  title: Second")).toBeVisible();
  await expect(drawer.getByText("-  title: First")).toBeVisible();
  await expectAccessible(page);
  await picture(page, "audit-record");
  await drawer.getByRole("button", { name: "Close" }).click();
  await page.getByRole("button", { name: "Verify" }).click();
  await expect(page.getByText(/The chain is intact: \d+ records verified/)).toBeVisible();
  await expectAccessible(page);
  await picture(page, "audit-verified");
});

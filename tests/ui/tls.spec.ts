import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { test as base, expect } from "@playwright/test";
import { type OwnNode, withNode } from "./ownNode";

/**
 * A node of its own with TLS on the public port, as it is by default: its certificate is from the
 * CA that it made itself, which no browser knows.
 */
const address = "127.0.31.1";
const origin = `https://${address}:8420`;
/** The cookie by which a browser that has signed in before is known. */
const KNOWN_BROWSER = "__Host-wk-device";

const test = base.extend<object, { node: OwnNode }>({
  node: [async ({}, use) => withNode(address, "", use), { scope: "worker" }],
});

test.use({ ignoreHTTPSErrors: true, baseURL: origin, storageState: { cookies: [], origins: [] } });

test("plain HTTP on the TLS port leads to the same page under https", async ({ node, playwright, page }) => {
  expect(node.password).not.toBe("");
  const plain = await playwright.request.newContext();
  const answer = await plain.get(`http://${address}:8420/targets?q=a`, { maxRedirects: 0 });
  expect(answer.status()).toBe(308);
  expect(answer.headers().location).toBe(`${origin}/targets?q=a`);
  await plain.dispose();

  await page.goto(`http://${address}:8420/targets`);
  await expect(page).toHaveURL(`${origin}/targets`);
  await expect(page.getByRole("heading", { name: "Sign in", level: 1 })).toBeVisible();
});

test("signing in over TLS gives a cookie that only this host over TLS gets back", async ({ node, page, context }) => {
  const problems: string[] = [];
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("request", (request) => {
    if (!request.url().startsWith(`${origin}/`) && !request.url().startsWith("data:")) problems.push(request.url());
  });
  await page.goto("/targets");
  await page.getByLabel("User").fill("admin");
  await page.getByRole("textbox", { name: "Password" }).fill(node.password);
  await page.getByRole("button", { name: "Sign in" }).click();
  await expect(page.getByRole("heading", { name: "Targets", level: 1 })).toBeVisible();
  await expect(page.getByText("Live", { exact: true })).toBeVisible();

  const cookies = await context.cookies();
  expect(cookies.map((cookie) => cookie.name).sort()).toEqual(["__Host-wk", KNOWN_BROWSER]);
  for (const cookie of cookies) {
    expect(cookie).toMatchObject({ path: "/", domain: address, secure: true, httpOnly: true, sameSite: "Lax" });
  }
  expect(await page.evaluate(() => document.cookie)).toBe("");

  await page.getByRole("button", { name: /^Account of/ }).click();
  await page.getByRole("menuitem", { name: "Sign out" }).click();
  await expect(page.getByRole("heading", { name: "Sign in", level: 1 })).toBeVisible();
  // The session ends; that this browser has signed in before is kept, for tries of its own.
  expect((await context.cookies()).map((cookie) => cookie.name)).toEqual([KNOWN_BROWSER]);
  expect(problems).toEqual([]);
});

test("the certificate is for this address and signed by the cluster's own CA", async ({ node, page }) => {
  expect(node.password).not.toBe("");
  const answer = await page.goto("/");
  const details = await answer?.securityDetails();
  expect(details?.issuer).toContain("Watchkeep");
  expect(details?.protocol).toMatch(/TLS 1\.[23]/);
});

test("a job's command reports as it is, and verifies the certificate", async ({ node, request }) => {
  const headers = { "X-WK-Request": "1", Origin: origin };
  const post = async (path: string, data: object) => expect(await request.post(`/api/v1/${path}`, { data, headers })).toBeOK();
  await post("session", { user: "admin", password: node.password });
  await post("apply", [
    { kind: "project", name: "shop", spec: {} },
    { kind: "job", name: "backup", spec: { project: "shop", schedule: "1d" } },
  ]);
  const status = async () => (await request.get("/api/v1/jobs/backup/status")).json();
  // A new node registers its address a moment after it serves.
  await expect.poll(async () => (await status()).address).toContain(origin);
  const command: string = (await status()).command;
  const asCron = (line: string) => promisify(execFile)("sh", ["-c", line], { env: { PATH: "/usr/bin:/bin" } });
  expect(command).toMatch(/^[^%\n]{1,950}$/);
  await expect(asCron(command.replace('--cacert "$f"', ""))).rejects.toMatchObject({ code: 60 });
  await asCron(`true && ${command}`);
  expect((await status()).last.exit_code).toBe(0);
});

// For scripts/screenshots: node screenshots.mjs READY_FILE FOLDER
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { chromium, expect } from "@playwright/test";

const [readyFile, folder] = process.argv.slice(2);
const { nodes, admin } = JSON.parse(readFileSync(readyFile, "utf8"));
const browser = await chromium.launch({
  executablePath:
    process.env.WATCHKEEP_CHROMIUM ??
    ["/usr/bin/chromium-headless-shell", "/usr/bin/chromium"].find(existsSync),
});
const page = await browser.newPage({
  baseURL: nodes[0].url,
  viewport: { width: 1280, height: 800 },
  locale: "en",
});
page.setDefaultTimeout(300_000);
const devTools = await page.context().newCDPSession(page);

/** Playwright itself cannot write WebP, which is a third of the size. */
async function capture(name) {
  await page.mouse.move(0, 0);
  await page.waitForFunction(() => !document.querySelector("[aria-busy=true]"));
  await page.screenshot({ animations: "disabled" });
  const { data } = await devTools.send("Page.captureScreenshot", { format: "webp", quality: 85 });
  writeFileSync(`${folder}/${name}.webp`, Buffer.from(data, "base64"));
}

async function api(method, path, data) {
  const headers = { "X-WK-Request": "1", Origin: new URL(nodes[0].url).origin };
  const response = await page.request.fetch(`/api/v1/${path}`, {
    method,
    data,
    headers,
    failOnStatusCode: true,
  });
  return response.json();
}

async function publishStatusPage() {
  const { spec } = await api("GET", "settings/default");
  await api("PUT", "settings/default", { spec: { ...spec, public_status_pages: true } });
  const { items } = await api("GET", "monitors");
  const names = { website: "Online shop", application: "Checkout", machine: "Payments" };
  const services = Object.entries(names).map(([type, name]) => ({
    name,
    monitor: items.findLast((it) => it.type === type).id,
  }));
  const text = "The shop does not load. We have found the cause, and are rolling back a release.";
  const notes = [{ at: new Date().toISOString(), status: "identified", text }];
  await api("PUT", "status-pages/acme", { spec: { title: "Acme", groups: [{ services }], notes } });
}

mkdirSync(folder, { recursive: true });
await page.goto("/monitors");
await page.getByLabel("Username").fill(admin.user);
await page.getByLabel("Password", { exact: true }).fill(admin.password);
await page.keyboard.press("Enter");
await page
  .getByRole("row", { name: /HTTP 503/ })
  .getByRole("link")
  .first()
  .click();
await page.getByRole("region", { name: "State" }).getByText("Notified:").waitFor();
await page.getByRole("figure").locator("canvas").first().waitFor();
await capture("monitor");
await page.emulateMedia({ colorScheme: "dark" });
await page.goto("/monitors");
await page.getByRole("row", { name: /HTTP 503/ }).waitFor();
await capture("monitors");
await publishStatusPage();
await page.emulateMedia({ colorScheme: "light" });
await expect(async () => {
  await page.goto("/public/acme/");
  expect(await page.content()).toContain("Online shop is down");
}).toPass({ timeout: 300_000 });
await capture("status-page");
await browser.close();

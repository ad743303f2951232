/** The portal inside another product: below a path of its web server, and under its name. */
import { createServer, request, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { test as base, expect } from "@playwright/test";
import { type OwnNode, withNode } from "./ownNode";

const address = "127.0.37.1";
const conf = '[public]\ntls = "off"\nbase_path = "/monitor"\n[brand]\nname = "Acme Watch"\n';

interface Site extends OwnNode {
  /** Of the portal, with a slash at its end. */
  portal: string;
}

const test = base.extend<object, { site: Site }>({
  site: [
    async ({}, use) =>
      withNode(address, conf, async (node) => {
        const server = await inFront();
        const { port } = server.address() as AddressInfo;
        try {
          await use({ ...node, portal: `http://127.0.37.2:${port}/monitor/` });
        } finally {
          server.close();
          server.closeAllConnections();
        }
      }),
    { scope: "worker" },
  ],
});

test.use({ storageState: { cookies: [], origins: [] } });

/** Passes on what is below the path; all else is the other product's. */
function inFront(): Promise<Server> {
  const server = createServer((asked, answer) => {
    const path = asked.url ?? "/";
    if (!path.startsWith("/monitor/")) {
      answer.writeHead(404).end();
      return;
    }
    const options = { host: address, port: 8420, path, method: asked.method, headers: asked.headers };
    const onward = request(options, (said) => {
      answer.writeHead(said.statusCode ?? 502, said.headers);
      said.on("error", () => answer.destroy());
      said.pipe(answer);
    });
    onward.on("error", () => answer.destroy());
    answer.on("close", () => onward.destroy());
    asked.pipe(onward);
  });
  return new Promise((resolve) => server.listen(0, "127.0.37.2", () => resolve(server)));
}

test("below a path of another product the portal asks for nothing outside of it", async ({ site, page }) => {
  const { portal, password } = site;
  const wrong: string[] = [];
  page.on("pageerror", (error) => wrong.push(error.message));
  page.on("request", (asked) => {
    if (!asked.url().startsWith(portal) && !asked.url().startsWith("data:")) wrong.push(asked.url());
  });
  await page.goto(`${portal}targets`);
  await expect(page).toHaveTitle(/Acme Watch$/);
  await page.getByLabel("User").fill("admin");
  await page.getByRole("textbox", { name: "Password" }).fill(password);
  await page.getByRole("button", { name: "Sign in" }).click();
  await expect(page.getByRole("heading", { name: "Targets", level: 1 })).toBeVisible();
  await expect(page.getByText("Live", { exact: true })).toBeVisible();

  // Both what the page loads later and what an address leads to.
  await page.getByRole("navigation").getByRole("link", { name: "Settings" }).click();
  const cluster = page.getByRole("heading", { name: "Cluster", level: 1 });
  await expect(cluster).toBeVisible();
  expect(page.url()).toContain(`${portal}system/cluster`);
  await page.reload();
  await expect(cluster).toBeVisible();
  await expect(page.getByRole("region", { name: "Nodes", exact: true })).toContainText(address);
  expect(wrong).toEqual([]);
});

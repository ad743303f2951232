/** A remote storage is tried before anything is saved. */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, expectAccessible, expectNoSidewaysScroll, picture, test } from "./portal";

test("the form says in words what trying an address came to", async ({ page }) => {
  // Nodes leave loopback alone: it is not asked, and answers all the same if it were.
  const asked: string[] = [];
  const storage = createServer((request, answer) => {
    asked.push(request.url ?? "");
    answer.writeHead(204).end();
  });
  await new Promise<void>((listening) => storage.listen(0, "127.0.0.1", listening));
  const { port } = storage.address() as AddressInfo;
  try {
    await page.goto("/remote-storages");
    await page.getByRole("link", { name: "Add remote storage" }).first().click();
    const form = page.getByRole("dialog", { name: "Add remote storage" });
    await form.getByRole("button", { name: "Try it" }).click();
    await expect(form.getByText("This field is required.").first()).toBeVisible();
    await form.getByRole("textbox", { name: "Name", exact: true }).fill("Partner");
    await form.getByRole("textbox", { name: "Address", exact: true }).fill(`http://127.0.0.1:${port}/api/v1/write`);
    await form.getByRole("button", { name: "Try it" }).click();
    await expect(form.getByText("Nodes do not test addresses of their own machines.")).toBeVisible();
    expect(asked).toEqual([]);
    await expectAccessible(page);
    await expectNoSidewaysScroll(page);
    await picture(page, "remote-storage-tried");
  } finally {
    storage.close();
  }
});

/** A source is asked as soon as it is declared, and says what came of it. */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, expectAccessible, expectNoSidewaysScroll, picture, save, test } from "./portal";

test("a source that cannot be asked says why", async ({ page, api }) => {
  // Nodes leave loopback alone: it is not asked, and answers all the same if it were.
  const asked: string[] = [];
  const inventory = createServer((request, answer) => {
    asked.push(request.url ?? "");
    answer.end("address,job\n");
  });
  await new Promise<void>((listening) => inventory.listen(0, "127.0.0.1", listening));
  const { port } = inventory.address() as AddressInfo;
  const name = `inventory-${Date.now().toString(36)}`;
  try {
    await page.goto("/sources");
    await page.getByRole("link", { name: "Add source" }).click();
    const form = page.getByRole("dialog", { name: "Add source" });
    await form.getByRole("button", { name: "Save", exact: true }).click();
    await expect(form.getByText("This field is required.").first()).toBeVisible();
    await form.getByRole("textbox", { name: "Name", exact: true }).fill(name);
    await form.getByRole("textbox", { name: "Address", exact: true }).fill(`http://127.0.0.1:${port}/hosts.csv`);
    await save(page);

    const one = page.getByRole("dialog", { name });
    await expect(one.getByText("Failed", { exact: true })).toBeVisible();
    await expect(one.getByText(/is not allowed: .*settings\.outgoing\.allow/)).toBeVisible();
    await expectAccessible(page);
    await expectNoSidewaysScroll(page);
    await picture(page, "source-failed");
    expect(asked).toEqual([]);

    await page.goto("/sources");
    await expect(page.getByRole("row").filter({ hasText: name })).toContainText("Failed");
  } finally {
    await api.delete(`/api/v1/sources/${name}`);
    inventory.close();
  }
});

/** The dashboards among the move-in cases (`WATCHKEEP_TEST_CASES`), imported and opened. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { APIRequestContext, Page } from "@playwright/test";
import { cleanUp, expect, test } from "./portal";

const cases = process.env.WATCHKEEP_TEST_CASES ?? "";
test.skip(cases === "", "needs WATCHKEEP_TEST_CASES");

const names: string[] = [];
cleanUp(async (api) => {
  for (const name of names.splice(0)) await api.delete(`/api/v1/dashboards/${name}`);
});

async function open(page: Page, api: APIRequestContext, file: string) {
  const content = readFileSync(join(cases, "move-in", file)).toString("base64");
  const response = await api.post("/api/v1/import", { data: { files: [{ file, content }] } });
  expect(response.ok(), await response.text()).toBe(true);
  const [{ name, panels }] = (await response.json()).files[0].objects;
  names.push(name);
  expect(panels.filter(({ drawn }: { drawn: boolean }) => !drawn)).toEqual([]);
  await page.goto(`/dashboards/${name}`);
}

test("a merged table has the values of all queries in every row", async ({ page, api }) => {
  await open(page, api, "13-merge-table.json");
  const table = page.getByRole("article", { name: "One row a target" });
  await expect(table.getByRole("columnheader", { name: /^Value #[ABC]$/ })).toHaveCount(3);
  await expect(table.locator("td[data-number]").first()).toBeVisible();
  await expect(table.locator("td[data-number]:empty")).toHaveCount(0);
});

test("a total is not stacked on its parts", async ({ page, api }) => {
  // The labels of the axes exist only on the canvas.
  await page.addInitScript(() => {
    const { fillText } = CanvasRenderingContext2D.prototype;
    CanvasRenderingContext2D.prototype.fillText = function (text, ...place) {
      const { dataset } = this.canvas;
      if (/^\d+$/.test(text)) dataset.top = String(Math.max(Number(dataset.top ?? 0), Number(text)));
      fillText.call(this, text, ...place);
    };
  });
  await open(page, api, "14-stack-override.json");
  const graph = page.getByRole("article", { name: "Parts and total" });
  await expect(graph.getByRole("button", { name: /^(Total 10|Used 4|Free 6)$/ })).toHaveCount(3);
  await expect(graph.locator("canvas")).toHaveAttribute("data-top", "10");
});

test("the values of low panels are whole", async ({ page, api }) => {
  await open(page, api, "17-low-stat.json");
  for (const text of ["UP", "287 ms"]) {
    const value = page.getByRole("article").getByText(text, { exact: true });
    await expect(value).toBeInViewport({ ratio: 0.99 });
    expect(await value.evaluate((element) => element.scrollWidth - element.clientWidth)).toBe(0);
  }
});

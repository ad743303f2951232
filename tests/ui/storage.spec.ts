/** Long-term storage in trouble. The demo has none, so its answers are given here; tests/it has the real ones. */
import { expect, expectAccessible, expectNoSidewaysScroll, picture, test } from "./portal";

const span = (from: string, to: string, blocks: string[]) => ({
  from: `2026-03-01T${from}:00Z`,
  to: `2026-03-01T${to}:00Z`,
  program: null,
  blocks,
});

test("gaps and overlaps are listed, and a trial says which step failed", async ({ page }) => {
  const gaps = [span("04:00", "06:00", [])];
  const overlaps = [span("08:00", "09:00", ["01JA", "01JB"])];
  const blocks = { gaps, gaps_total: 3, overlaps, overlaps_total: 1, foreign: 0 };
  const state = { type: "s3", place: "s3://metrics", nodes: [], stores: [], uploads: [], blocks };
  await page.route("**/api/v1/storage", (route) => route.fulfill({ json: state }));
  const steps = [
    { step: "write", went: "good", took_ms: 12, why: "" },
    { step: "read", went: "bad", took_ms: 3, why: "the key may not read this bucket" },
  ];
  await page.route("**/api/v1/storage/check", (route) => route.fulfill({ json: { steps } }));

  await page.goto("/system/storage");
  const rows = page.getByRole("region", { name: "Gaps and overlaps" }).getByRole("row");
  await expect(rows.nth(1)).toContainText(/Stored twice.*01JA, 01JB/);
  await expect(rows.nth(2)).toContainText("No metrics");
  await expect(page.getByText("and 2 earlier ones")).toBeVisible();
  await page.getByRole("button", { name: "Try it" }).click();
  await expect(page.getByRole("listitem").filter({ hasText: "Writing a small file" })).toContainText("Works");
  await expect(page.getByRole("listitem").filter({ hasText: "Reading it" })).toContainText(
    /Does not work.*may not read this bucket/,
  );
  await expectNoSidewaysScroll(page);
  await expectAccessible(page);
  await picture(page, "storage-gaps");
});

import { cleanUp, expect, expectAccessible, expectNoSidewaysScroll, LONG, picture, test } from "./portal";

/** Prometheus scrapes what is added: nothing listens in this part of the loopback network. */
const network = "127.0.41";

cleanUp(async (api) => {
  const { items } = await (await api.get(`/api/v1/targets?q=${network}.&limit=1000`)).json();
  const gone = items.map(({ name }: { name: string }) => ({ kind: "target", name, delete: true }));
  if (gone.length > 0) expect((await api.post("/api/v1/apply", { data: gone })).ok()).toBe(true);
});

test("a hundred targets by paste; only the bad rows stay behind", LONG, async ({ page, api }) => {
  const { items } = await (await api.get("/api/v1/projects?limit=1")).json();
  await page.goto(`/targets?project=${items[0].name}`);
  let clicks = 0;
  const click = async (name: string, role: "link" | "button" = "button") => {
    clicks += 1;
    await page.getByRole(role, { name }).click();
  };
  await click("Add many", "link");
  await expect(page.getByRole("heading", { name: "Add many targets", level: 1 })).toBeVisible();
  const lines = Array.from({ length: 99 }, (_, at) => `${network}.${at + 1}:9100`);
  clicks += 1;
  await page.getByLabel("Targets", { exact: true }).fill([...lines, `${network}.101-120 rack=a1`, "10.0.0.300"].join("\n"));
  await expect(page.getByText("119 addresses can be added. 1 row has an error and stays here.")).toBeVisible();
  await expect(page.getByText("is not an IPv4 address")).toBeVisible();
  await expectAccessible(page);
  await expectNoSidewaysScroll(page);
  await picture(page, "targets-many");

  await click("Review 100 targets");
  const dialog = page.getByRole("dialog", { name: "Add 100 targets" });
  await expect(dialog.getByText("100 targets will be added.")).toBeVisible();
  await expect(dialog.getByText("1 row with an error will be skipped.")).toBeVisible();
  await picture(page, "targets-many-dry-run");
  await expect(dialog.getByRole("button", { name: "Apply" })).toBeEnabled();
  await click("Apply");
  await expect(page.getByText("100 targets were added.")).toBeVisible();
  console.log(`clicks: 100 targets by paste ${clicks}`);
  expect(clicks).toBeLessThanOrEqual(6);

  await expect(page.getByLabel("Targets", { exact: true })).toHaveValue("10.0.0.300");
  const wrong = page.getByLabel("Correct line 1", { exact: true });
  await wrong.clear();
  await wrong.pressSequentially(`${network}.200:9100`);
  await expect(page.getByText("1 address can be added.")).toBeVisible();
  const kept = await (await api.get(`/api/v1/targets?q=${network}.&limit=1000`)).json();
  expect(kept.total).toBe(100);
});

test("a CSV file is read by its head", async ({ page, api }) => {
  const { items } = await (await api.get("/api/v1/projects?limit=1")).json();
  await page.goto(`/targets/add?project=${items[0].name}`);
  const buffer = Buffer.from(`Host,port,rack\n${network}.201,9104,b2\n${network}.201,9104,b3\n`);
  await page.locator('input[type="file"]').setInputFiles({ name: "hosts.csv", mimeType: "text/csv", buffer });
  const row = page.getByRole("row").filter({ hasText: `${network}.201:9104` });
  await expect(row.first()).toBeVisible();
  await expect(page.getByText(/scraped twice/).first()).toBeVisible();
  await expect(page.getByText("rack=b2").first()).toBeVisible();
  await picture(page, "targets-csv");
});

test("a spreadsheet of an old code page is read on the server, and said so", LONG, async ({ page, api }) => {
  const { items } = await (await api.get("/api/v1/projects?limit=1")).json();
  await page.goto(`/targets/add?project=${items[0].name}`);
  // 主机名,IP地址 / 李娜,10.9.8.7 in GB18030.
  const buffer = Buffer.from("d6f7bbfac3fb2c4950b5d8d6b70ac0eec4c82c31302e392e382e370a", "hex");
  await page.locator('input[type="file"]').setInputFiles({ name: "hosts.csv", mimeType: "text/csv", buffer });
  await expect(page.getByText("10.9.8.7:9100")).toBeVisible();
  await expect(page.getByText("hostname=李娜")).toBeVisible();
  await expect(page.getByText("read as GB18030")).toBeVisible();
});

import { cleanup, screen } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import { renderAt } from "../../testing/renderAt";
import { sampleAlert } from "../../testing/samples";
import { Week } from "./Week";

afterEach(cleanup);

it("the week of a department is that of no other, and names who took care", async () => {
  vi.stubGlobal("scrollTo", vi.fn());
  const at = new Date(Date.now() - 3_600_000).toISOString();
  const fired = { fingerprint: "f1", alert: "Full", state: "firing", at, labels: { severity: "critical" } };
  const timeline = [{ what: "acknowledged", at, by: "Li", to: "", text: "" }];
  vi.stubGlobal("fetch", async (address: string) => {
    const { pathname, searchParams } = new URL(address);
    const items = searchParams.get("department") === "retail" ? [fired] : [];
    const answer = pathname.endsWith("/alerts/f1") ? { ...sampleAlert({}), timeline } : { items };
    return new Response(JSON.stringify(answer), { status: 200 });
  });
  renderAt("/?department=retail", Week);
  expect(await screen.findByRole("link", { name: "Full" })).toBeVisible();
  expect(await screen.findByRole("cell", { name: "Li" })).toBeVisible();
});

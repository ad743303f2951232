import { cleanup, screen } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import { renderAt } from "../../testing/renderAt";
import { Alerts } from "./Alerts";

vi.mock("@tanstack/react-router", async (original) => ({
  ...(await original<object>()),
  getRouteApi: () => ({ useSearch: () => ({ region: "eu" }), useNavigate: () => vi.fn() }),
}));
afterEach(cleanup);

it("does not count the alerts of a region that is not responding", async () => {
  const page = { items: [], total: 0, missing_regions: [{ name: "eu", obstacle: "lost" }] };
  vi.stubGlobal("scrollTo", vi.fn());
  vi.stubGlobal("fetch", async (address: string) =>
    Response.json(page, { status: address.includes("/alerts") ? 200 : 401 }),
  );
  renderAt("/", () => <Alerts />);
  expect(await screen.findByText(/region eu is missing/)).toBeVisible();
  expect(screen.queryAllByText(/^0|No matching alerts|Clear filters/)).toEqual([]);
});

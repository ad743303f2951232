import { cleanup, screen } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import { renderAt } from "../../testing/renderAt";
import { ValueTable } from "./ValueTable";

afterEach(cleanup);

it("names a region that is missing from the result, and what would bring it in", async () => {
  vi.stubGlobal("scrollTo", vi.fn());
  vi.stubGlobal("fetch", async (address: string) =>
    Response.json({
      data: { resultType: "vector", result: [] },
      missing_regions: address.includes("/regions/_all/") ? [{ name: "eu", obstacle: "too_old" }] : [],
    }),
  );
  renderAt("/", () => <ValueTable expr="up" time={{}} region="_all" name="Query 1" />);
  expect(await screen.findByText(/region eu is missing. Upgrade \w+ there/)).toBeVisible();
});

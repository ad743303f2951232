import { cleanup, screen } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import { renderAt } from "../../testing/renderAt";
import { sampleAlert } from "../../testing/samples";
import { AlertCells } from "./AlertCells";

afterEach(cleanup);

it.each([undefined, "region=eu"])(
  "links a region's alert to its portal and names the region once: %s",
  async (labels) => {
    vi.stubGlobal("scrollTo", vi.fn());
    vi.stubGlobal("fetch", async () => Response.json({ items: [] }));
    const region = { name: "eu", url: "https://eu.example/alerts/0a" };
    const alert = sampleAlert({ state: "firing", fingerprint: "eu/0a", region });
    const selection = { has: () => false, toggle: vi.fn() };
    renderAt("/", () => (
      <table>
        <tbody>
          <tr>
            <AlertCells {...{ alert, labels, selection }} receipts={undefined} narrow />
          </tr>
        </tbody>
      </table>
    ));
    expect(await screen.findByRole("link")).toHaveAttribute("href", region.url);
    expect(screen.getByRole("row").textContent?.match(/region=eu/g)).toHaveLength(1);
    expect(screen.queryByRole("checkbox")).toBeNull();
  },
);

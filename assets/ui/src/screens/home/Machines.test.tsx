import { cleanup, screen } from "@testing-library/react";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { renderAt } from "../../testing/renderAt";
import { Machines } from "./Machines";
import { busiest, filling, fullest } from "./machines";

afterEach(() => {
  cleanup();
  vi.useRealTimers();
});
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date"], now: Date.parse("2026-11-22T12:00:00Z") });
  vi.stubGlobal("scrollTo", vi.fn());
});

it("a disk that fills has the date on which it is full, and leads to its graph", async () => {
  const disk = (instance: string, value: string) => ({
    metric: { instance, device: "/dev/sda1", mountpoint: "/" },
    value: [0, value],
  });
  const responses = new Map<string | null, unknown[]>([
    [busiest({}), []],
    [fullest({}), [disk("steady:9100", "0.9"), disk("fills:9100", "0.4")]],
    [filling({}), [disk("fills:9100", String(10 * 86_400))]],
  ]);
  vi.stubGlobal("fetch", async (address: string) => {
    const result = responses.get(new URL(address).searchParams.get("query"));
    return new Response(JSON.stringify({ data: { resultType: "vector", result } }), { status: 200 });
  });
  renderAt("/", Machines);
  expect(await screen.findByText("40 %, full on Dec 2, 2026")).toBeVisible();
  const [first, second] = screen.getAllByRole("listitem");
  expect(first).toHaveTextContent("fills:9100");
  expect(second).toHaveTextContent(/steady:9100 \/90 %$/);
  const link = screen.getByRole("link", { name: "fills:9100 /" });
  expect(link).toHaveAttribute("href", expect.stringContaining("node_filesystem_avail_bytes"));
});

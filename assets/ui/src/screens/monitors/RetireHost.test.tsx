import { cleanup, fireEvent, screen, waitFor } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import { renderAt } from "../../testing/renderAt";
import { RetireHost } from "./RetireHost";

afterEach(() => {
  cleanup();
  vi.unstubAllGlobals();
});

it("names each monitor once, shows the uninstall command, and keeps what a kept monitor needs", async () => {
  vi.stubGlobal("scrollTo", () => {});
  vi.stubGlobal("fetch", async (address: string) => {
    if (!address.includes("/hosts/db1/retirement")) return Response.json({}, { status: 401 });
    const kept = decodeURIComponent(address).endsWith("keep=exporter/redis-db1");
    const base = { monitors: [], projects: [], shared: false, kept: false };
    const items = [
      { ...base, kind: "exporter", name: "redis-db1", monitors: ["redis-db1"], projects: ["shop"], kept },
      { ...base, kind: "target", name: "ssh", monitors: ["db1:22"], shared: true },
      { ...base, kind: "secret", name: "password", kept },
    ];
    return Response.json({ items, documents: [] });
  });
  renderAt("/", () => (
    <RetireHost host="db1" name="db1" onConfirm={vi.fn()} close={vi.fn()} done={vi.fn()} />
  ));
  const monitor = await screen.findByLabelText("redis-db1 · shop");
  expect(screen.getAllByText(/redis-db1/)).toHaveLength(1);
  screen.getByText("Only db1:22; the rest stays.");
  screen.getByText("watchkeep agent uninstall");
  const secret = screen.getByLabelText("Secret password");
  expect(secret).toBeChecked();
  fireEvent.click(monitor);
  await waitFor(() => expect(secret).toBeDisabled());
  expect(secret).not.toBeChecked();
});

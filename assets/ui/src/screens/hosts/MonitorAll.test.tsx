import { MantineProvider } from "@mantine/core";
import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { cleanup, fireEvent, render, screen, waitFor } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import { monitor, type Pack } from "../../api/packs";
import { MonitorAll } from "./MonitorAll";

vi.mock("../../api/packs", () => ({ monitor: vi.fn() }));
afterEach(cleanup);

it("saves the chosen services, and keeps only one that is refused", async () => {
  const fields = [
    { name: "hosts", type: "hosts", title: "Machines", default: "" },
    { name: "address", type: "text", title: "Address", default: "" },
  ];
  const pack = { name: "redis", title: "Redis", fields } as Pack;
  const offers = ["a", "b", "c"].map((container) => ({
    pack,
    container,
    port: 1,
    values: { address: container },
  }));
  vi.mocked(monitor).mockRejectedValueOnce(new Error("refused")).mockResolvedValue({ revision: "1" });
  const close = vi.fn();
  render(
    <QueryClientProvider client={new QueryClient()}>
      <MantineProvider env="test">
        <MonitorAll host="app" project={undefined} offers={offers} close={close} />
      </MantineProvider>
    </QueryClientProvider>,
  );
  fireEvent.click(screen.getByRole("checkbox", { name: "b (Redis)" }));
  fireEvent.click(screen.getByRole("button", { name: /monitor/i }));
  await screen.findByRole("alert");
  expect(vi.mocked(monitor).mock.calls.map(([, form]) => form.values)).toEqual([
    { hosts: ["app"], address: "a" },
    { hosts: ["app"], address: "c" },
  ]);
  expect(screen.getByRole("checkbox")).toHaveAccessibleName("a (Redis)");
  expect(close).not.toHaveBeenCalled();
});

it("names the host's project only for a service that cannot follow its host", async () => {
  const offers = ["redis", "haproxy"].map((name) => {
    const fields = [{ name: "project", type: "project", default: "", optional: name === "redis" }];
    return { pack: { name, title: name, fields } as Pack, container: name, port: 1, values: {} };
  });
  vi.mocked(monitor).mockReset().mockResolvedValue({ revision: "1" });
  const close = vi.fn();
  render(
    <QueryClientProvider client={new QueryClient()}>
      <MantineProvider env="test">
        <MonitorAll host="app" project="default" offers={offers} close={close} />
      </MantineProvider>
    </QueryClientProvider>,
  );
  fireEvent.click(screen.getByRole("button", { name: /monitor/i }));
  await waitFor(() => expect(close).toHaveBeenCalled());
  expect(vi.mocked(monitor).mock.calls.map(([, form]) => form.values)).toEqual([
    { project: "" },
    { project: "default" },
  ]);
});

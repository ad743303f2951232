import { MantineProvider } from "@mantine/core";
import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { cleanup, render, screen } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import { SessionProvider } from "../../app/session";
import { Deployment } from "./Deployment";

afterEach(cleanup);

it("a page that is opened anew shows how far an exporter has come", async () => {
  const deployment = { phase: "going", reached: 2, total: 8, since: "2026-11-22T00:00:00Z", by: "ann" };
  const body = () => JSON.stringify({ name: "mysql", observed: { hosts: {}, missing: [], deployment } });
  vi.stubGlobal("fetch", async () => new Response(body(), { status: 200 }));
  const open = () =>
    render(
      <QueryClientProvider client={new QueryClient()}>
        <MantineProvider env="test">
          <SessionProvider>
            <Deployment name="mysql" />
          </SessionProvider>
        </MantineProvider>
      </QueryClientProvider>,
    );
  open();
  expect(await screen.findByText("Being installed: 2 of 8 machines")).toBeVisible();
  // Nothing of the page before is left.
  cleanup();
  deployment.reached = 5;
  open();
  expect(await screen.findByText("Being installed: 5 of 8 machines")).toBeVisible();
});

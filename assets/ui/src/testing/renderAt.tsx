/** Renders a single screen with an in-memory router. */
import { MantineProvider } from "@mantine/core";
import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { createMemoryHistory, createRootRoute, createRouter, RouterProvider } from "@tanstack/react-router";
import { render } from "@testing-library/react";
import type { ReactNode } from "react";
import { SessionProvider } from "../app/session";

/** Renders a screen that has queries and links as if it were at this URL. */
export function renderAt(address: string, component: () => ReactNode) {
  const history = createMemoryHistory({ initialEntries: [address] });
  const router = createRouter({ routeTree: createRootRoute({ component }), history });
  render(
    <QueryClientProvider client={new QueryClient()}>
      <MantineProvider env="test">
        <SessionProvider>
          <RouterProvider router={router as never} />
        </SessionProvider>
      </MantineProvider>
    </QueryClientProvider>,
  );
}

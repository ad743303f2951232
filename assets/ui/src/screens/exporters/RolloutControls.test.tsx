import { MantineProvider } from "@mantine/core";
import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { cleanup, render, screen, within } from "@testing-library/react";
import userEvent from "@testing-library/user-event";
import { afterEach, expect, it } from "vitest";
import type { DeploymentAction } from "../../api/deployments";
import { RolloutControls } from "./RolloutControls";

afterEach(cleanup);

it("an exporter is taken from its hosts only after a question, and paused at once", async () => {
  const done: DeploymentAction[] = [];
  const steer = async (action: DeploymentAction) => void done.push(action);
  render(
    <QueryClientProvider client={new QueryClient()}>
      <MantineProvider env="test">
        <RolloutControls actions={["stop", "undo"]} steer={steer} undoes="It goes from 20 hosts." />
      </MantineProvider>
    </QueryClientProvider>,
  );
  await userEvent.click(screen.getByRole("button", { name: "Undo" }));
  const dialog = within(await screen.findByRole("dialog", { name: "Undo this rollout?" }));
  expect(dialog.getByText("It goes from 20 hosts.")).toBeVisible();
  expect(done).toEqual([]);
  await userEvent.click(dialog.getByRole("button", { name: "Undo" }));
  await userEvent.click(await screen.findByRole("button", { name: "Pause" }));
  expect(done).toEqual(["undo", "stop"]);
});

import { cleanup, screen } from "@testing-library/react";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { renderAt } from "../../testing/renderAt";
import { NotifiedCell } from "./NotifiedCell";

beforeEach(() => void vi.stubGlobal("scrollTo", vi.fn()));
afterEach(cleanup);

const unrouted = { receivers: [], projects: ["", "lab"], n_projects: 5, labels: {} };

it("a rule that notifies a team names the projects in which it notifies nobody", async () => {
  const routed = { receivers: ["Team Platform"], projects: ["base"], n_projects: 1, labels: {} };
  const rule = { receivers_words: "Team Platform", audiences: [unrouted, routed] };
  renderAt("/", () => <NotifiedCell rule={rule} />);
  expect(await screen.findByText("Team Platform")).toBeVisible();
  expect(screen.getByText("Nobody for (no project), lab and 3 more")).toBeVisible();
  expect(screen.queryByText("Nobody")).toBeNull();
});

it("a rule that reaches no receiver says so", async () => {
  renderAt("/", () => <NotifiedCell rule={{ receivers_words: "", audiences: [unrouted] }} />);
  expect(await screen.findByText("Nobody")).toBeVisible();
});

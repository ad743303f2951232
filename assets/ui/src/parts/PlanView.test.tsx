import { cleanup, screen } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import { renderAt } from "../testing/renderAt";
import { PlanView } from "./PlanView";

afterEach(cleanup);

it("warns of alerts that would reach nobody", async () => {
  vi.stubGlobal("scrollTo", vi.fn());
  const unrouted = [
    { project: "", alerts: ["RedisDown"], message: "" },
    { project: "lab", alerts: [], message: "" },
  ];
  const plan = { dry_run: true, changes: [], affected: [], notified: [], errors: [], warnings: [], unrouted };
  renderAt("/", () => <PlanView plan={{ ...plan, index: null }} />);
  const warning = await screen.findByRole("status");
  expect(warning).toHaveTextContent(/Nobody would be notified.*RedisDown \(no project\).*alerts \(lab\)/);
});

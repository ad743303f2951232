import { cleanup, screen } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import type { Status } from "../../api/types";
import { renderAt } from "../../testing/renderAt";
import { Nodes } from "./Nodes";

afterEach(cleanup);

it("a node shows its version, with the commit where it reports one", async () => {
  vi.stubGlobal("scrollTo", vi.fn());
  const node = { address: "127.0.0.1", role: "voter", state: "ready" };
  const nodes = [
    { ...node, id: "1", name: "new", version: "0.3.0", commit: "0a1b2c3" },
    { ...node, id: "2", name: "old", version: "0.1.0" },
  ];
  const status = { cluster: { leader: "1" }, nodes, components: [] } as unknown as Status;
  renderAt("/", () => <Nodes status={status} />);
  const versions = (await screen.findAllByText("Version")).map((term) => term.nextSibling?.textContent);
  expect(versions).toEqual(["0.3.0 (0a1b2c3)", "0.1.0"]);
});

import { cleanup, screen } from "@testing-library/react";
import userEvent from "@testing-library/user-event";
import { afterEach, expect, it, vi } from "vitest";
import type { Pack } from "../../api/packs";
import { renderAt } from "../../testing/renderAt";
import { PackForm } from "./PackForm";

vi.mock("../recipients/lazy", () => ({ useWhoGets: () => ({}) }));
afterEach(cleanup);

const pack = {
  name: "mysqld",
  services: [],
  central: { addresses: [] },
  fields: [
    { name: "hosts", title: "Machines", type: "hosts", default: "", optional: true },
    { name: "address", title: "Address", type: "text", default: "127.0.0.1:3306", choices: [] },
  ],
} as unknown as Pack;

vi.mock("../../api/packs", () => ({
  tryLogin: async () => [{ node: "mon1", finding: "failed", detail: "Access denied" }],
}));

it("asks for the address on the nodes, and scrolls to a failed login", async () => {
  vi.stubGlobal("scrollTo", vi.fn());
  vi.stubGlobal("fetch", async () => Response.json({}, { status: 401 }));
  const scroll = vi.spyOn(Element.prototype, "scrollIntoView");
  renderAt("/", () => <PackForm pack={pack} close={vi.fn()} />);
  const address = await screen.findByLabelText(/Address/);
  expect(address).toHaveValue("127.0.0.1:3306");
  await userEvent.click(screen.getByLabelText("On the nodes"));
  expect(address).toHaveValue("");
  await userEvent.type(address, "127.0.0.1:3306{Enter}");
  const error = await screen.findByText("Access denied");
  expect(scroll.mock.contexts.at(-1)).toContainElement(error);
});

import { cleanup, fireEvent, screen, waitFor } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import type { Session } from "../../api/types";
import { boot } from "../../app/boot";
import { SessionProvider } from "../../app/session";
import { renderAt } from "../../testing/renderAt";
import { DependencyDialog } from "./DependencyDialog";

afterEach(() => {
  cleanup();
  vi.unstubAllGlobals();
});

it("a developer picks a parent of the same project, and is told why not of another", async () => {
  const session = { user: "dev", changes: ["dependency"], changes_shared: [], projects: ["shop"] };
  boot.session = session as unknown as Session;
  const web = { id: "host:web", title: "web", project: "shop" };
  const items = [
    web,
    { id: "a", title: "switch", project: "shop" },
    { id: "b", title: "core", project: "net" },
  ];
  const saved: object[] = [];
  vi.stubGlobal("scrollTo", () => {});
  vi.stubGlobal("fetch", async (url: unknown, { method, body }: RequestInit) => {
    if (method === "PUT") saved.push(JSON.parse(String(body)).spec);
    return Response.json(String(url).includes("/session") ? session : { items });
  });
  renderAt("/", () => (
    <SessionProvider>
      <DependencyDialog monitors={[web]} onClose={() => {}} />
    </SessionProvider>
  ));
  const pick = async (name: string) => {
    fireEvent.click(await screen.findByRole("combobox", { name: "Parent" }));
    fireEvent.click(await screen.findByRole("option", { name }));
  };
  await pick("core");
  screen.getByText(/Only an operator of all projects/);
  const save = screen.getByRole<HTMLButtonElement>("button", { name: "Save" });
  expect(save.disabled).toBe(true);
  await pick("switch");
  fireEvent.click(save);
  await waitFor(() => expect(saved).toEqual([{ project: "shop", parent: "a", monitors: ["host:web"] }]));
});

import { screen, within } from "@testing-library/react";
import { describe, expect, it } from "vitest";
import type { Session } from "../api/types";
import { boot } from "../app/boot";
import { openPortal } from "../testing/portal";

// What jsdom lacks, and a server without any objects.
Object.assign(window, {
  EventSource: class {
    addEventListener() {}
    close() {}
  },
  scrollTo: () => {},
  fetch: async () =>
    new Response(
      JSON.stringify({ items: [], total: 0, facets: {}, data: [], inhibitions: [], silences: [], told: [] }),
      { status: 200 },
    ),
});
Object.defineProperty(document, "fonts", { value: new EventTarget() });
boot.session = {
  user: "dev",
  title: "",
  role: "developer",
  everywhere: null,
  changes: ["rule-group", "dashboard", "silence"],
  changes_shared: [],
  projects: ["shop"],
  declared_roles: [],
} as unknown as Session;

const go = openPortal();

const refused = "Your role does not allow this";
const forTargets = "Operator. Developers need the setting “Developers edit monitors”, from an administrator";

/** What an address shows, in a drawer or on a page of this title. */
async function open(path: string, title: string, onPage: boolean) {
  await go(path);
  if (!onPage) return within(await screen.findByRole("dialog", { name: title }));
  await screen.findByRole("heading", { level: 1, name: title });
  return within(screen.getByRole("main"));
}

describe("the form of something new", () => {
  it.each([
    ["/targets/add", "Add many targets", true, forTargets],
    ["/targets/new", "Add metrics endpoint", false, forTargets],
    ["/exporters/new", "Install an exporter", false, "Operator"],
    ["/sources/new", "Add source", false, "Operator"],
    ["/remote-storages/new", "Add remote storage", false, "Operator"],
    ["/people/contact", "Add person", false, "Operator"],
    ["/routes/inhibition", "Add inhibition", false, "Operator"],
    ["/system/users", "Access", true, "Administrator"],
  ])("%s is not shown to a role that may not save it", async (path, title, onPage, role) => {
    const shown = await open(path, title, onPage);
    expect(await shown.findByText(refused)).toBeInTheDocument();
    expect(
      shown.getByText(`Ask someone with the role ${role}. You can change these yourself:`),
    ).toBeInTheDocument();
    expect(shown.queryByRole("textbox")).toBeNull();
    // Without the tabs of the section.
    const links = shown
      .getAllByRole("link")
      .filter((link) => !link.closest("nav"))
      .map((link) => link.textContent);
    expect(links).toEqual(["Rules", "Dashboards", "Silences and maintenance"]);
  });

  it("is there for those who may", async () => {
    const shown = await open("/dashboards/add/new", "New dashboard", false);
    expect(await shown.findByRole("textbox", { name: "Name" })).toBeInTheDocument();
    expect(shown.queryByText(refused)).toBeNull();
  });
});

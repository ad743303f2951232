import { screen, waitFor, within } from "@testing-library/react";
import userEvent from "@testing-library/user-event";
import { describe, expect, it, vi } from "vitest";
import type { Session } from "../../api/types";
import { boot } from "../../app/boot";
import { router } from "../../app/router";
import type { PromqlEditorProps } from "../../parts/PromqlEditor";
import { openPortal } from "../../testing/portal";

// The editor itself does not run without a browser.
vi.mock("../../parts/PromqlEditor", () => ({
  default: ({ label, value, change }: PromqlEditorProps) => (
    <textarea aria-label={label} value={value} onChange={(event) => change(event.currentTarget.value)} />
  ),
}));

// What jsdom lacks, and who is signed in.
Object.assign(window, {
  EventSource: class {
    addEventListener() {}
    close() {}
  },
});
Object.defineProperty(document, "fonts", { value: new EventTarget() });
boot.session = {
  user: "ada",
  title: "Ada",
  role: "admin",
  everywhere: "admin",
  changes: ["dashboard"],
  changes_shared: ["dashboard"],
  projects: [],
  declared_roles: [],
} as unknown as Session;

interface Stored {
  revision: string;
  spec: Record<string, unknown>;
}

/** Dashboards as the server has them, and what was written. */
const stored = new Map<string, Stored>();
const objectOf = (name: string, { revision, spec }: Stored) => ({
  kind: "dashboard",
  name,
  revision,
  spec,
  labels: {},
  by: "sam",
  updated: "2026-11-22T00:00:00Z",
});

function respond(method: string, url: URL, init: RequestInit): [number, unknown] {
  const name = /^\/api\/v1\/dashboards\/([^/]+)$/.exec(url.pathname)?.[1];
  if (name !== undefined) {
    const now = stored.get(name);
    if (method === "GET") return now ? [200, objectOf(name, now)] : [404, { detail: "none" }];
    const match = new Headers(init.headers).get("If-Match");
    if (now && match !== `"${now.revision}"`) return [412, { detail: "changed" }];
    const next = {
      revision: String(Number(now?.revision ?? 0) + 1),
      spec: JSON.parse(String(init.body)).spec,
    };
    stored.set(name, next);
    return [200, objectOf(name, next)];
  }
  if (url.pathname === "/api/v1/import") {
    const panels = [
      { id: 1, title: "Good", type: "stat", drawn: true },
      {
        id: 2,
        title: "Map",
        type: "geomap",
        drawn: false,
        reason: "panels of the type `geomap` are not drawn",
      },
    ];
    const spec = { title: "Sites", panels: [{ id: 2, type: "geomap" }] };
    const object = { kind: "dashboard", name: "sites", action: "create", spec, panels };
    const file = { file: "", kind: "dashboard", encoding: "UTF-8", left_out: false, problems: [], notes: [] };
    if (url.searchParams.get("dry_run") === null) stored.set("sites", { revision: "1", spec });
    return [200, { plan: "p", index: "1", warnings: [], files: [{ ...file, objects: [object] }] }];
  }
  if (url.pathname.endsWith("/query-regions")) return [200, { own: "centre", regions: [] }];
  if (url.pathname.endsWith("/query"))
    return [200, { data: { resultType: "vector", result: [{ metric: {}, value: [1, "7"] }] } }];
  return [200, { items: [], total: 0, facets: {}, data: [] }];
}

Object.assign(window, {
  scrollTo: () => {},
  fetch: async (address: string, init: RequestInit = {}) => {
    const [status, body] = respond(init.method ?? "GET", new URL(address), init);
    return new Response(JSON.stringify(body), { status });
  },
});

const open = openPortal();

const heading = (name: string) => screen.findByRole("heading", { level: 1, name });
const stat = (id: number, title: string) => ({
  id,
  type: "stat",
  title,
  gridPos: { x: (id - 1) * 12, y: 0, w: 12, h: 4 },
  targets: [{ refId: "A", expr: "up", instant: true }],
});

describe("a dashboard of one's own", () => {
  it("is changed, and what somebody else saved meanwhile is kept", async () => {
    // With room beside it.
    const first = { ...stat(1, "First"), gridPos: { x: 0, y: 0, w: 6, h: 4 } };
    stored.set("mine", { revision: "1", spec: { title: "Mine", panels: [first, stat(2, "Second")] } });
    await open("/dashboards/mine?edit=true");
    await heading("Edit Mine");
    await userEvent.click(await screen.findByRole("button", { name: "Edit First" }));
    const editor = within(await screen.findByRole("dialog", { name: "Panel" }));
    const title = editor.getByRole("textbox", { name: "Title" });
    await userEvent.clear(title);
    await userEvent.type(title, "Renamed");
    await userEvent.click(editor.getByRole("button", { name: "Add a threshold" }));
    await userEvent.type(editor.getByRole("textbox", { name: "From" }), "5");
    await userEvent.click(editor.getByRole("button", { name: "Apply" }));
    (await screen.findByRole("button", { name: "Move Renamed" })).focus();
    await userEvent.keyboard("{ArrowRight}");

    const theirs = [first, { ...stat(2, "Second"), description: "Theirs" }];
    stored.set("mine", { revision: "2", spec: { title: "Mine", panels: theirs } });
    await userEvent.click(screen.getByRole("button", { name: "Save" }));
    const conflict = within(await screen.findByRole("dialog", { name: "Another user saved this dashboard" }));
    expect(conflict.getByText("“Renamed” was changed")).toBeInTheDocument();
    expect(conflict.getByText("“Second” was changed")).toBeInTheDocument();
    await userEvent.click(conflict.getByRole("button", { name: "Keep both" }));
    await heading("Mine");
    const { revision, spec } = stored.get("mine") ?? { revision: "", spec: {} };
    expect(revision).toBe("3");
    expect(spec.panels).toMatchObject([
      {
        id: 1,
        title: "Renamed",
        gridPos: { x: 1, y: 0, w: 6, h: 4 },
        fieldConfig: { defaults: { thresholds: { steps: [{ value: null }, { value: 5 }] } } },
      },
      { id: 2, title: "Second", description: "Theirs" },
    ]);
  }, 60_000);

  it("is made from a query of Explore", async () => {
    await open("/dashboards/add/new?add=up");
    const form = within(await screen.findByRole("dialog", { name: "New dashboard" }));
    await userEvent.type(form.getByRole("textbox", { name: "Name" }), "Night shift");
    await userEvent.click(form.getByRole("button", { name: "Create" }));
    await heading("Edit Night shift");
    expect(await screen.findByRole("article", { name: "up" })).toBeVisible();
    await userEvent.click(screen.getByRole("button", { name: "Save" }));
    await heading("Night shift");
    expect(stored.get("night-shift")?.spec.panels).toMatchObject([
      { id: 1, title: "up", targets: [{ expr: "up" }] },
    ]);
  }, 60_000);

  it("is imported after a report of its panels", async () => {
    await open("/dashboards/add/import");
    const form = within(await screen.findByRole("dialog", { name: "Import from Grafana" }));
    await userEvent.click(form.getByRole("textbox", { name: "Dashboard as JSON" }));
    await userEvent.paste('{"title": "Sites"}');
    await userEvent.click(form.getByRole("button", { name: "Check" }));
    expect(await form.findByText(/1 of 2 panels can be drawn/)).toBeInTheDocument();
    expect(form.getByRole("row", { name: /^Map geomap Panels of the type “geomap”/ })).toBeInTheDocument();
    await userEvent.click(form.getByRole("button", { name: "Import" }));
    await heading("Sites");
    await waitFor(() => expect(router.state.location.pathname).toBe("/dashboards/sites"));
  }, 60_000);
});

// biome-ignore-all lint/suspicious/noTemplateCurlyInString: dashboards write their variables like this
import { MantineProvider } from "@mantine/core";
import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { createMemoryHistory, createRootRoute, createRouter, RouterProvider } from "@tanstack/react-router";
import { cleanup, render, screen, within } from "@testing-library/react";
import userEvent from "@testing-library/user-event";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { Model } from "../../api/dashboards";
import { SessionProvider } from "../../app/session";
import { Board } from "./Board";
import type { DashboardSearch } from "./search";

/** What Prometheus was asked, as `path?query`. */
const requests: string[] = [];

const vector = (result: unknown[]) => ({ data: { resultType: "vector", result } });
const one = (value: string, metric = {}) => vector([{ metric, value: [1, value] }]);

/** The response to the query for scrape intervals. */
let intervals: [number, unknown];

let regions: object[];
let union: string;

/** The mocked responses, by request. */
function respond(url: URL): [number, unknown] {
  const expr = url.searchParams.get("query") ?? "";
  if (url.pathname.endsWith("/query-regions")) return [200, { own: "centre", union, regions }];
  if (url.pathname.endsWith("/regions/eu/api/v1/label/job/values")) return [200, { data: ["of-eu"] }];
  if (expr.startsWith("path")) return [200, one("1", { instance: `${url.pathname} ${expr}` })];
  if (expr === "partial") {
    const result = ["centre", "eu"].map((region) => ({
      metric: { instance: "a:1", region },
      value: [1, "1"],
    }));
    const warnings = ["region us is missing (WK-3090)", "region eu: mon2 is down"];
    return [200, { ...vector(result), warnings, missing_regions: [{ name: "us", obstacle: "lost" }] }];
  }
  if (url.pathname.endsWith("/label/job/values")) return [200, { data: ["node", "web"] }];
  if (url.pathname.endsWith("/query_range")) return [200, { data: { result: overTime(expr, url) } }];
  if (expr.includes("timestamp(up)")) return intervals;
  if (expr === "broken(") return [400, { error: "parse error: unclosed left parenthesis" }];
  if (expr.startsWith("count(")) return [200, one("3")];
  if (expr === "nothing") return [200, vector([])];
  return [200, one("0.5", { instance: "a:1" })];
}

/** The first two points of a state, or of the buckets of a histogram. */
function overTime(expr: string, { searchParams }: URL) {
  const [start, step] = [Number(searchParams.get("start")), Number(searchParams.get("step"))];
  const series = (metric: object, ...values: string[]) => ({
    metric,
    values: values.map((value, at) => [start + at * step, value]),
  });
  if (expr === "state") return [series({ instance: "a:1" }, "0", "1")];
  return [series({ le: "0.1" }, "1", "1"), series({ le: "+Inf" }, "3", "4")];
}

afterEach(cleanup);
beforeEach(() => {
  requests.length = 0;
  regions = [];
  union = "ready";
  intervals = [200, vector([])];
  vi.stubGlobal("scrollTo", vi.fn());
  vi.stubGlobal("fetch", async (address: string) => {
    const url = new URL(address);
    requests.push(`${url.pathname.split("/").at(-1)}?${url.searchParams.get("query") ?? ""}`);
    const [status, body] = respond(url);
    return new Response(JSON.stringify(body), { status });
  });
});

const at = (x: number, y: number) => ({ x, y, w: 6, h: 4 });
const panel = (type: string, title: string, expr: string, place = at(0, 0)) => ({
  type,
  title,
  gridPos: place,
  targets: [{ refId: "A", expr, instant: true, legendFormat: "{{instance}}" }],
  fieldConfig: { defaults: { unit: "percentunit" }, overrides: [] },
});

async function open(model: Model, search: DashboardSearch = {}, show = vi.fn()) {
  const root = createRootRoute({
    component: () => <Board model={model} search={search} show={show} />,
  });
  const router = createRouter({ routeTree: root, history: createMemoryHistory() });
  render(
    <QueryClientProvider client={new QueryClient({ defaultOptions: { queries: { retry: false } } })}>
      <MantineProvider env="test">
        <SessionProvider>
          <RouterProvider router={router as never} />
        </SessionProvider>
      </MantineProvider>
    </QueryClientProvider>,
  );
  return { show, panel: (name: string) => screen.findByRole("article", { name }) };
}

describe("a dashboard on the page", () => {
  it("shows values, and what goes wrong in one panel stays there", async () => {
    const { panel: found } = await open({
      panels: [
        panel("stat", "Used", "used", at(0, 0)),
        panel("bargauge", "Bars", "bars", at(6, 0)),
        panel("gauge", "Dial", "dial", at(12, 0)),
        panel("piechart", "Pie", "pie", at(18, 0)),
        panel("stat", "Wrong", "broken(", at(0, 4)),
        panel("geomap", "Map", "up", at(6, 4)),
        {
          type: "text",
          title: "Words",
          gridPos: at(12, 4),
          options: { content: "**Bold** <script>no</script>" },
        },
        { ...panel("table", "Table", "rows", at(18, 4)), transformations: [{ id: "unheard" }] },
      ],
    });
    expect(await within(await found("Used")).findByText("50 %")).toBeVisible();
    const bars = within(await found("Bars"));
    expect([await bars.findByText("a:1"), await bars.findByText("50 %")]).toHaveLength(2);
    expect(await within(await found("Dial")).findByRole("img", { name: "a:1 50 %" })).toBeInTheDocument();
    expect(await within(await found("Pie")).findByText("50 % (100 %)")).toBeVisible();
    expect(await within(await found("Wrong")).findByRole("alert")).toHaveTextContent(
      "unclosed left parenthesis",
    );
    expect(within(await found("Map")).getByRole("row", { name: "A up" })).toBeVisible();
    expect(within(await found("Words")).getByText("Bold").tagName).toBe("STRONG");
    const table = within(await found("Table"));
    expect(await table.findByRole("row", { name: "a:1 50 %" })).toBeVisible();
    expect(table.getByText(/unheard/)).toBeVisible();
  });

  it("keeps the others, and its own title, where it cannot even be read", async () => {
    const consoleError = vi.spyOn(console, "error").mockImplementation(() => undefined);
    // Simulates an arbitrary future rendering bug.
    const fieldConfig = {
      get defaults() {
        throw new Error("no such thing");
      },
    };
    const odd = { ...panel("stat", "Odd", "odd"), fieldConfig };
    const { panel: found } = await open({ panels: [odd, panel("stat", "Used", "used", at(6, 0))] });
    expect(await within(await found("Odd")).findByRole("alert")).toHaveTextContent("no such thing");
    expect(within(await found("Odd")).getByRole("heading", { name: "Odd" })).toBeVisible();
    expect(await within(await found("Used")).findByText("50 %")).toBeVisible();
    consoleError.mockRestore();
  });

  it("names the step that it left out also where nothing is left", async () => {
    const table = { ...panel("table", "Empty", "nothing"), transformations: [{ id: "unheard" }] };
    const { panel: found } = await open({ panels: [table] });
    const empty = within(await found("Empty"));
    expect(await empty.findByText("No data")).toBeVisible();
    expect(empty.getByText(/unheard/)).toBeVisible();
  });

  it("shows states and sizes over time, and says them", async () => {
    vi.spyOn(HTMLCanvasElement.prototype, "getContext").mockReturnValue(null);
    const over = (type: string, title: string, expr: string, legendFormat: string, place = at(0, 0)) => ({
      ...panel(type, title, expr, place),
      targets: [{ refId: "A", expr, legendFormat }],
    });
    const mappings = [{ type: "value", options: { "0": { text: "down" }, "1": { text: "up" } } }];
    const states = over("state-timeline", "States", "state", "{{instance}}");
    const { panel: found } = await open({
      panels: [
        { ...states, fieldConfig: { defaults: { mappings }, overrides: [] } },
        over("heatmap", "Sizes", "sizes", "{{le}}", at(6, 0)),
      ],
    });
    const tracks = within(await found("States"));
    expect(await tracks.findByRole("img", { name: "a:1: now up" })).toBeVisible();
    expect(tracks.getByTitle(/^down, /)).toBeVisible();
    const heat = within(await found("Sizes"));
    expect(await heat.findByRole("img", { name: /^Sizes: how often each size from .+ to ∞/ })).toBeVisible();
  });

  it("asks with the chosen values, and offers what there is", async () => {
    const variable = {
      type: "query",
      name: "job",
      query: "label_values(up, job)",
      multi: true,
      includeAll: true,
    };
    const count = panel("stat", "Jobs: $job", 'count(x{job=~"$job"})');
    const model = { panels: [count], templating: { list: [{ ...variable, allValue: ".*" }] } };
    const { show, panel: found } = await open(model);
    expect(await within(await found("Jobs: All")).findByText("300 %")).toBeVisible();
    expect(requests).toContain('query?count(x{job=~".*"})');
    await userEvent.click(screen.getByRole("combobox", { name: "job" }));
    await userEvent.click(await screen.findByRole("option", { name: "web" }));
    expect(show).toHaveBeenCalledWith({ "var-job": ["web"] });
  });

  it("takes words, choices, lengths of time and filters into its queries", async () => {
    const list = [
      { type: "textbox", name: "path", query: "/" },
      { type: "interval", name: "span", query: "5m,1h" },
      { type: "constant", name: "site", query: "east" },
      { type: "custom", name: "code", query: "fine : 200, gone : 404, good : 200" },
      { type: "datasource", name: "source", query: "prometheus" },
      { type: "adhoc", name: "only" },
    ];
    const count = panel("stat", "Seen", 'count(x{path="$path",site="$site",code="$code"}[$span])');
    const { show, panel: found } = await open(
      { panels: [count], templating: { list } },
      { "var-only": ["host|=|a"] },
    );
    expect(await within(await found("Seen")).findByText("300 %")).toBeVisible();
    expect(requests).toContain('query?count(x{host="a",path="/",site="east",code="200"}[5m])');
    const path = screen.getByRole("textbox", { name: "path" });
    await userEvent.clear(path);
    await userEvent.type(path, "/cart{Enter}");
    expect(show).toHaveBeenCalledWith({ "var-path": ["/cart"] });
    await userEvent.click(screen.getByRole("combobox", { name: "code" }));
    await userEvent.click(await screen.findByRole("option", { name: "gone" }));
    expect(show).toHaveBeenCalledWith({ "var-code": ["404"] });
    for (const hidden of ["site", "source"]) expect(screen.queryByLabelText(hidden)).toBeNull();
  });

  const measured = vector(
    Object.entries({ shop: "30", plant: "60", lab: "5" }).map(([project, seconds]) => ({
      metric: { project },
      value: [1, seconds],
    })),
  );
  it.each([
    ["its project", "shop", 200, "120s"],
    ["all projects if it has none", undefined, 200, "240s"],
    ["all projects if its own has no targets", "empty", 200, "240s"],
    ["the cluster if its project's is shorter", "lab", 200, "60s"],
    ["the cluster if measuring fails", "shop", 503, "60s"],
  ])("takes rates by the scrape interval of %s", async (_, project, status, window) => {
    intervals = [status, measured];
    const panels = [panel("stat", "Rate", "rate(x[$__rate_interval])")];
    const { panel: found } = await open({ project, panels, time: { from: "now-15m", to: "now" } });
    await within(await found("Rate")).findByText("50 %");
    expect(requests.filter((each) => each.includes("rate(x"))).toEqual([`query?rate(x[${window}])`]);
  });

  it("draws the text of an old panel, without its scripts", async () => {
    const content = '<b>On duty</b><img src="x" onerror="alert(1)"><script>alert(2)</script>';
    const { panel: found } = await open({
      panels: [{ type: "text", title: "Old", gridPos: at(0, 0), mode: "html", content, options: {} }],
    });
    const old = await found("Old");
    expect((await within(old).findByText("On duty")).tagName).toBe("STRONG");
    expect(old.querySelector("img, script")).toBeNull();
  });

  it("folds its rows, and asks nothing for what is folded", async () => {
    const row = { type: "row", title: "More", collapsed: true, gridPos: { x: 0, y: 4, w: 24, h: 1 } };
    const { panel: found } = await open({
      panels: [
        panel("stat", "First", "first"),
        { ...row, panels: [panel("stat", "Second", "second", at(0, 5))] },
      ],
    });
    await within(await found("First")).findByText("50 %");
    expect(requests).not.toContain("query?second");
    await userEvent.click(screen.getByRole("button", { name: "More 1 panel" }));
    expect(await within(await found("Second")).findByText("50 %")).toBeVisible();
  });
});

describe("regions on a dashboard", () => {
  const eu = { name: "eu", title: "Europe", grafana_uid: "wk-region-eu" };
  const picker = { name: "Region" };

  it("are absent on a cluster without any", async () => {
    await open({ panels: [panel("bargauge", "Own", "path")] });
    expect(await screen.findByText("/prometheus/api/v1/query path")).toBeVisible();
    expect(screen.queryByRole("combobox", picker)).toBeNull();
  });

  it.each([
    ["_all", "region, instance"],
    ["eu", "instance"],
  ])("group %s by %s", async (region, labels) => {
    regions = [eu];
    await open({ panels: [panel("bargauge", "Servers", "path by (instance)")] }, { region });
    expect(await screen.findByText(`path by (${labels})`, { exact: false })).toBeVisible();
  });

  it("get the queries of panels and variables, unless a panel has its own", async () => {
    regions = [eu];
    const pinned = { ...panel("bargauge", "Pinned", "path", at(6, 0)), datasource: { uid: "wk-region-us" } };
    const templating = { list: [{ type: "query", name: "job", query: "label_values(job)" }] };
    const { show } = await open(
      { templating, panels: [panel("bargauge", "Chosen", "path $job"), pinned] },
      { region: "eu" },
    );
    expect(await screen.findByText("/prometheus/regions/eu/api/v1/query path of-eu")).toBeVisible();
    expect(await screen.findByText("/prometheus/regions/us/api/v1/query path")).toBeVisible();
    await userEvent.selectOptions(screen.getByRole("combobox", picker), "All regions");
    expect(show).toHaveBeenCalledWith({ region: "_all" });
  });

  it("are named in legends, and once when they are missing", async () => {
    regions = [eu];
    await open({ panels: [panel("bargauge", "All", "partial")] }, { region: "_all" });
    expect(await screen.findByText("a:1 (eu)")).toBeVisible();
    const name = "Data from region us is missing. It is not responding. region eu: mon2 is down";
    expect(screen.getByRole("button", { name })).toBeVisible();
  });

  it.each([
    ["_all", "no_thanos", /install Thanos here/],
    ["_all", "failing", /Thanos has failed/],
    ["us", "ready", /region us is missing. It is not responding/],
    ["_all", "ready", /region eu is missing. Install Thanos there/],
    ["deleted", "ready", /does not exist/],
  ])("say what would help for %s when the union is %s", async (region, state, text) => {
    regions = [
      { ...eu, obstacle: "no_thanos" },
      { name: "us", obstacle: "lost" },
    ];
    union = state;
    await open({ panels: [] }, { region });
    expect(await screen.findByText(text)).toBeVisible();
  });
});

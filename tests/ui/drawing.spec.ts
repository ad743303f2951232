/**
 * How long graphs take to be drawn, on a demo. Prints figures as JSON lines (`scripts/bench graphs`);
 * budgets are for quiet machines, so that only what no machine excuses fails here.
 */
import { loadavg } from "node:os";
import { expect, LONG, picture, readyFile, test } from "./portal";
import { median, timed } from "./timed";

const RUNS = 7;
const SERIES = 100;
const POINTS = 1_440;
/** The budgets are 80 and 1,000. */
const DRAWN_MS = 1_000;
const COMPLETE_MS = 10_000;
/** What each Go program says of itself: more series than a graph draws. */
const MANY = '{__name__=~"go_.+"}';

test.skip(readyFile() === undefined, "needs the demo's series");

/** Prints a figure and gives its median. */
function told(figure: string, of: object, times: readonly number[]): number {
  const p50 = Math.round(median(times));
  const machine_load = Math.round((loadavg()[0] ?? 0) * 10) / 10;
  console.log(JSON.stringify({ figure, ...of, runs: times.length, p50, machine_load }));
  return p50;
}

/** As React keeps what belongs to a part of a page. */
interface Hook {
  memoizedState: unknown;
  next?: Hook | null;
}
interface Fiber {
  memoizedState: Hook | null;
  return: Fiber | null;
}
interface Plot {
  data: ArrayLike<number>[];
  scales: { x: { min: number; max: number } };
  setData: (data: number[][]) => void;
}

/**
 * Gives the graph in `element` other values, `runs` times: how long each took, to the frame that shows
 * them. The portal asks for no more points than can be seen, so these are made here.
 */
async function redrawn(element: Element, { points, runs }: { points: number; runs: number }) {
  const key = Object.keys(element).find((name) => name.startsWith("__reactFiber$")) ?? "";
  let fiber = (element as unknown as Record<string, Fiber | undefined>)[key] ?? null;
  let plot: Plot | undefined;
  for (; fiber !== null && plot === undefined; fiber = fiber.return) {
    for (let hook = fiber.memoizedState; hook; hook = hook.next ?? null) {
      const kept = (hook.memoizedState as { current?: Plot | null } | null)?.current;
      if (typeof kept?.setData === "function") plot = kept;
    }
  }
  if (plot === undefined) throw new Error("there is no graph in it");
  const { data, scales, setData } = plot;
  const [from, to] = [scales.x.min, scales.x.max];
  const times = Array.from({ length: points }, (_, at) => from + ((to - from) * at) / (points - 1));
  const wave = (line: number, run: number) =>
    times.map((_, at) => line + 10 * Math.sin(at / (10 + line) + run));
  const took: number[] = [];
  for (let run = 0; run < runs; run += 1) {
    const columns = [times, ...Array.from({ length: data.length - 1 }, (_, line) => wave(line, run))];
    const drawn = new Promise<number>((done) => {
      requestAnimationFrame(() => {
        const began = performance.now();
        setData(columns);
        // Comes after the frame that this one is drawn in.
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = () => done(performance.now() - began);
        port2.postMessage(null);
      });
    });
    took.push(await drawn);
  }
  return { lines: data.length - 1, took };
}

test("a hundred series of 1,440 points: until they are on screen", LONG, async ({ page, api }) => {
  const found = async () => {
    const params = { query: `count(${MANY})` };
    const { data } = await (await api.get("/prometheus/api/v1/query", { params })).json();
    return Number(data.result[0]?.value[1] ?? 0);
  };
  await expect.poll(found).toBeGreaterThan(SERIES);
  await page.goto(`/explore?e=${encodeURIComponent(MANY)}&from=now-15m`);
  const graph = page.getByRole("figure", { name: "Query 1", exact: true }).getByRole("img");
  await expect(graph).toBeVisible();
  const { lines, took } = await graph.evaluate(redrawn, { points: POINTS, runs: RUNS });
  expect(lines).toBe(SERIES);
  await picture(page, "drawing-many");
  const p50 = told("graph_drawn_ms", { series: lines, points: POINTS }, took);
  expect(p50).toBeLessThan(DRAWN_MS);
});

/** Each asks for something else: equal questions are asked once. */
const asked = (
  "up scrape_duration_seconds scrape_samples_scraped node_load1 node_load5 node_load15 " +
  "node_memory_MemAvailable_bytes rate(node_cpu_seconds_total[1m]) rate(process_cpu_seconds_total[1m]) " +
  "process_resident_memory_bytes process_virtual_memory_bytes process_open_fds go_goroutines go_threads " +
  "go_memstats_alloc_bytes go_memstats_sys_bytes go_memstats_heap_inuse_bytes go_memstats_heap_objects " +
  "go_memstats_stack_inuse_bytes go_memstats_next_gc_bytes"
).split(" ");

test("a dashboard of 20 panels: from the click until all are drawn", LONG, async ({ page, api }) => {
  for (const expr of asked) {
    const look = async () =>
      (await (await api.get("/prometheus/api/v1/query", { params: { query: expr } })).json()).data.result.length;
    await expect.poll(look).toBeGreaterThan(0);
  }
  const title = `Drawing ${Date.now().toString(36)}`;
  const path = `/api/v1/dashboards/${title.toLowerCase().replace(" ", "-")}`;
  const panels = asked.map((expr, at) => ({
    id: at + 1,
    type: "timeseries",
    title: expr,
    gridPos: { x: (at % 4) * 6, y: Math.floor(at / 4) * 5, w: 6, h: 5 },
    targets: [{ refId: "A", expr }],
  }));
  const spec = { title, time: { from: "now-1h", to: "now" }, panels };
  const made = await api.put(path, { data: { spec } });
  expect(made.ok(), await made.text()).toBe(true);
  try {
    // What is out of sight is not drawn.
    await page.setViewportSize({ width: 1600, height: 1400 });
    const { took, mark, arrived } = await timed(page, "article .uplot canvas", panels.length);
    const times: number[] = [];
    for (let run = 0; run < RUNS; run += 1) {
      await page.goto(`/dashboards?q=${encodeURIComponent(title)}`);
      const link = page.getByRole("link", { name: title, exact: true });
      await expect(link).toBeVisible();
      await mark();
      await link.click();
      await arrived();
      times.push(await took());
    }
    await picture(page, "drawing-dashboard");
    const p50 = told("dashboard_complete_ms", { panels: panels.length }, times);
    expect(p50).toBeLessThan(COMPLETE_MS);
  } finally {
    await api.delete(path);
  }
});

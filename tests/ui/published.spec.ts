/**
 * Dashboards that others have published, with series made up for them: how much of them is drawn. They are read
 * by somebody who sees these series alone, as on a site that has what they are about: beside the demo's own
 * programs a choice could offer what no panel has data of. Wants the absolute path of a folder of exports, and
 * prints a JSON line for each and one for all:
 *
 *   WATCHKEEP_DASHBOARDS=/path/to/exports scripts/ui-test --long published.spec.ts
 */
import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, join } from "node:path";
import type { APIRequestContext, Locator, Page } from "@playwright/test";
import type { Json } from "./dashboardQueries";
import { exposition, worldOf } from "./syntheticSeries";
import { expect, LONG, picture, test } from "./portal";

const folder = process.env.WATCHKEEP_DASHBOARDS ?? "";
test.use({ storageState: { cookies: [], origins: [] } });

/** Of all panels. */
const LEAST = 0.95;
/**
 * Seconds that the series must go back. Many dashboards want a point a minute, and these lie on whole
 * minutes: the newest one may be a minute old, and its rate is of the time before.
 */
const HISTORY_S = 75;
/** An address that people may watch: not the one of the cluster's own programs. */
const ADDRESS = "127.0.0.13";

const FOLDED = "h2 button[aria-expanded=false]";

type Outcome = "drawn" | "named" | "empty" | "failed" | "waiting";

/** What a reader sees of a panel, and its words. */
function look(panel: Element): { outcome: Outcome; said: string } {
  const said = (panel as HTMLElement).innerText.trim();
  const alert = panel.querySelector("[role=alert]")?.textContent;
  if (alert) return { outcome: "failed", said: alert };
  if (panel.querySelector("[role=status][aria-label]")) return { outcome: "waiting", said };
  if (/queries are listed\.|which is not supported\.|was not part of the export\./.test(said))
    return { outcome: "named", said };
  // In the dashboard's own words, where it has some.
  if (panel.querySelector("[data-empty]"))
    return { outcome: said.includes("Ignored:") ? "named" : "empty", said };
  const title = panel.querySelector("h2, h3")?.textContent?.trim() ?? "";
  const isDrawn = said !== title || panel.querySelector("canvas, [role=img], table") !== null;
  return { outcome: isDrawn ? "drawn" : "waiting", said };
}

/** Several queries come one after the other: what is empty at first may be drawn in the end. */
async function settled(panel: Locator) {
  await panel.scrollIntoViewIfNeeded();
  let seen = await panel.evaluate(look);
  const isDone = async () => {
    seen = await panel.evaluate(look);
    return seen.outcome === "drawn" || seen.outcome === "named";
  };
  await expect
    .poll(isDone, { timeout: 5_000 })
    .toBe(true)
    .catch(() => undefined);
  return seen;
}

async function unfold(page: Page) {
  const folded = page.getByRole("main").locator(FOLDED);
  while ((await folded.count()) > 0) await folded.first().click();
}

const modelOf = (file: string): Json => {
  const model = JSON.parse(readFileSync(file, "utf8"));
  return model.dashboard ?? model;
};

/** Declares the dashboard of a file; gives its name. */
async function imported(api: APIRequestContext, file: string) {
  const content = readFileSync(file).toString("base64");
  const answer = await api.post("/api/v1/import", { data: { files: [{ file: basename(file), content }] } });
  expect(answer.ok(), `${file}: ${await answer.text()}`).toBe(true);
  const [{ objects, problems }] = (await answer.json()).files;
  expect(problems, file).toEqual([]);
  return String(objects[0].name);
}

/** Signs in as somebody who sees one project. */
async function readAs(page: Page, api: APIRequestContext, project: string, origin: string) {
  const password = await api.post(`/api/v1/users/${project}/password`, { data: {} });
  expect(password.ok(), await password.text()).toBe(true);
  const session = await page.request.post("/api/v1/session", {
    data: { user: project, password: (await password.json()).password },
    headers: { "X-WK-Request": "1", Origin: origin },
  });
  expect(session.status(), await session.text()).toBe(201);
}

test("dashboards of others are drawn, or say what of them is not", LONG, async ({ page, api, place, tolerated }) => {
  const files = readdirSync(folder).filter((name) => name.endsWith(".json"));
  test.setTimeout((files.length + 1) * 120_000);
  // A query may be more than the series that were made up for it stand.
  tolerated.push(/status of 4\d\d/);
  const began = Date.now();
  const world = worldOf(files.map((file) => modelOf(join(folder, file))));
  const exporter = createServer((_, answer) => {
    const seconds = (Date.now() - began) / 1000;
    answer.setHeader("Content-Type", "text/plain; version=0.0.4");
    answer.end(`${exposition(world, seconds)}made_up_seconds ${seconds}\n`);
  });
  await new Promise<void>((done) => exporter.listen(0, ADDRESS, done));
  const name = `published-${began.toString(36)}`;
  const reader = { role: "viewer", scope: [`project="${name}"`] };
  const target = { job: name, project: name, targets: [`${ADDRESS}:${(exporter.address() as AddressInfo).port}`] };
  const job = { honor_labels: true, scrape_interval: "1s", scrape_timeout: "1s" };
  const declared: string[] = [];
  const all = { panels: 0, drawn: 0, named: 0 };
  try {
    for (const [path, spec] of [
      [`/api/v1/projects/${name}`, {}],
      [`/api/v1/users/${name}`, reader],
      [`/api/v1/scrape-jobs/${name}`, job],
      [`/api/v1/targets/${name}`, target],
    ] as const) {
      const made = await api.put(path, { data: { spec } });
      expect(made.ok(), await made.text()).toBe(true);
      declared.unshift(path);
    }
    await readAs(page, api, name, new URL(place.url).origin);
    const since = `made_up_seconds{job="${name}"}`;
    const params = { query: `${since} - min_over_time(${since}[15m])` };
    const history = async () => {
      const { data } = await (await api.get("/prometheus/api/v1/query", { params })).json();
      return Number(data.result[0]?.value[1] ?? 0);
    };
    await expect.poll(history, { timeout: 2 * HISTORY_S * 1000, message: "series" }).toBeGreaterThan(HISTORY_S);
    for (const file of files) {
      const dashboard = await imported(api, join(folder, file));
      const path = `/api/v1/dashboards/${dashboard}`;
      declared.unshift(path);
      await page.goto(`/dashboards/${dashboard}?from=now-5m`);
      const panels = page.getByRole("main").getByRole("article");
      await expect(panels.or(page.getByRole("main").locator(FOLDED)).first()).toBeVisible();
      await unfold(page);
      const left: string[] = [];
      const own = { panels: await panels.count(), drawn: 0, named: 0 };
      for (let place = 0; place < own.panels; place += 1) {
        const panel = panels.nth(place);
        const { outcome, said } = await settled(panel);
        if (outcome === "drawn" || outcome === "named") own[outcome] += 1;
        else left.push(`${await panel.getAttribute("aria-label")}: ${outcome}: ${said.slice(0, 200)}`);
      }
      await page.getByRole("heading", { level: 1 }).scrollIntoViewIfNeeded();
      await picture(page, `published-${basename(file, ".json")}`);
      console.log(JSON.stringify({ file, ...own, left }));
      for (const key of ["panels", "drawn", "named"] as const) all[key] += own[key];
      // The next one may have the same title or uid, and must not become a change of this one.
      await api.delete(path);
    }
  } finally {
    for (const path of declared) await api.delete(path);
    exporter.closeAllConnections();
    exporter.close();
  }
  const share = (all.drawn + all.named) / all.panels;
  console.log(JSON.stringify({ figure: "published_dashboards", dashboards: files.length, ...all, share }));
  expect(share).toBeGreaterThanOrEqual(LEAST);
});

import { existsSync } from "node:fs";
import { join } from "node:path";
import { defineConfig, type ReporterDescription } from "@playwright/test";

const { WATCHKEEP_CHROMIUM, WATCHKEEP_TEST_LONG, WATCHKEEP_TEST_REPORTS } = process.env;
/** Chromium without its window, tabs and toolbar, which the full browser builds anew for every test. */
const SHELL = "/usr/bin/chromium-headless-shell";
/** Specs that start their own node. They mostly wait, so they run beside the others. */
const OWN_CLUSTER = /\/(counts|empty|newTeam|oidc|prefix|statusPage|tls)\.spec\.ts$/;
/** A measurement of dashboards that are not in this tree. */
const unavailable = process.env.WATCHKEEP_DASHBOARDS ? [] : ["published.spec.ts"];
const junit: ReporterDescription[] = WATCHKEEP_TEST_REPORTS
  ? [["junit", { outputFile: join(WATCHKEEP_TEST_REPORTS, "browser.xml") }]]
  : [];

/** Specs lie in tests/ui and run against a real node; see tests/ui/portal.ts for which one. */
export default defineConfig({
  testDir: "../../tests/ui",
  outputDir: "../../tests/ui/results/runs",
  workers: 2,
  projects: [
    { name: "own", testMatch: OWN_CLUSTER, workers: 1 },
    // These share the demo, and run one after the other.
    { name: "demo", testIgnore: [OWN_CLUSTER, ...unavailable], workers: 1 },
  ],
  fullyParallel: false,
  retries: 0,
  grepInvert: WATCHKEEP_TEST_LONG ? [] : /@long/,
  forbidOnly: process.env.CI !== undefined,
  timeout: 300_000,
  // A node refreshes some of what it observes only once a minute.
  expect: { timeout: 90_000 },
  reporter: [
    ["list"],
    ["json", { outputFile: "../../tests/ui/results/report.json" }],
    ...junit,
    // The last one: its lines are to be the last ones.
    ["../../tests/ui/reasons.ts"],
  ],
  use: {
    // A press on what is gone would last as long as its spec may.
    actionTimeout: 90_000,
    viewport: { width: 1280, height: 800 },
    locale: "en-GB",
    timezoneId: "UTC",
    contextOptions: { reducedMotion: "reduce" },
    // Takes a picture of every step.
    trace: process.env.WATCHKEEP_TRACE === undefined ? "off" : "retain-on-failure",
    launchOptions: {
      executablePath: WATCHKEEP_CHROMIUM ?? (existsSync(SHELL) ? SHELL : "/usr/bin/chromium"),
      args: [
        "--no-sandbox",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
      ],
    },
  },
});

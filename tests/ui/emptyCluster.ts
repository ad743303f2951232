/** A cluster, by default of one node, as a newcomer has it: the real programs, and nothing declared. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { type APIRequestContext, test as base, expect } from "@playwright/test";
import { watch } from "./portal";

type Handler = (request: IncomingMessage, response: ServerResponse) => void;

export interface Cluster {
  /** Signed in as the page is. */
  api: APIRequestContext;
  /** Runs the command line on the node, and returns what it prints. */
  cli: (...args: string[]) => Promise<string>;
  /** Starts a web server beside the node, and returns its address. */
  serve: (handler: Handler) => Promise<string>;
  /** An address of its network, by the last number. */
  hostAt: (last: number) => string;
}

interface Site {
  network: string;
  dataDir: string;
  /** Kills a node and its programs. The page is on node 0. */
  powerOff: (node: number) => Promise<void>;
}

const { WATCHKEEP_TEST_BIN: program = "", WATCHKEEP_TEST_SITE: builder = "" } = process.env;

/** The page is signed in through the form, and shows the overview. */
export const test = base.extend<{ nodes: number; site: Site; cluster: Cluster }>({
  nodes: [1, { option: true }],
  site: async ({ nodes }, use, { parallelIndex }) => {
    const number = 10 + parallelIndex;
    // The node would write its own address over that of the demo.
    const env = { ...process.env, WATCHKEEP_READY_FILE: undefined };
    const site = spawn(builder, [String(number), String(nodes)], { env, stdio: ["pipe", "pipe", "inherit"] });
    const exited = once(site, "exit");
    const output = createInterface(site.stdout);
    const [dataDir] = await Promise.race([once(output, "line"), exited]);
    if (typeof dataDir !== "string") throw new Error("the site did not start");
    const powerOff = async (node: number) => {
      site.stdin.write(`${node}\n`);
      await once(output, "line");
    };
    await use({ network: `127.0.${number}`, dataDir, powerOff });
    site.stdin.end();
    await exited;
  },
  baseURL: ({ site }, use) => use(`http://${site.network}.1:8420`),
  cluster: async ({ page, playwright, site: { network, dataDir } }, use) => {
    // The node that formed the cluster has it.
    const files = [1, 2, 3].map((n) => `${dataDir}/../../n${n}/data/initial-admin-password`);
    const password = readFileSync(files.find(existsSync) ?? `${dataDir}/initial-admin-password`, "utf8").trim();
    const [problems, servers]: [string[], Server[]] = [[], []];
    const origin = `http://${network}.1:8420`;
    watch(page, origin, (problem) => problems.push(problem));
    const cli = (...args: string[]) => promisify(execFile)(program, ["--data-dir", dataDir, ...args]).then(({ stdout }) => stdout);
    await expect.poll(() => Promise.all([cli("alert", "list"), cli("status")]).then(String, String)).toMatch(/healthy.*\d ready\n$/s);
    await page.goto("/");
    await page.getByLabel("Username").fill("admin");
    await page.getByLabel("Password", { exact: true }).fill(password);
    await page.keyboard.press("Enter");
    await expect(page.getByRole("heading", { name: "Overview", level: 1 })).toBeVisible();
    const api = await playwright.request.newContext({
      baseURL: origin,
      storageState: await page.context().storageState(),
      extraHTTPHeaders: { "X-WK-Request": "1", Origin: origin },
    });
    const serve = async (handler: Handler) => {
      const server = createServer(handler);
      servers.push(server);
      await new Promise<void>((listening) => server.listen(0, `${network}.60`, listening));
      return `http://${network}.60:${(server.address() as AddressInfo).port}/`;
    };
    try {
      await use({ api, cli, serve, hostAt: (last) => `${network}.${last}` });
    } finally {
      await page.close();
      await api.dispose();
      for (const server of servers) server.close().closeAllConnections();
    }
    expect(problems, "console errors, exceptions, policy violations, foreign requests").toEqual([]);
  },
});

export async function put(api: APIRequestContext, path: string, spec: object, labels: object = {}) {
  const response = await api.put(`/api/v1/${path}`, { data: { spec, labels } });
  expect(response.ok(), await response.text()).toBe(true);
}

/** Lets the alerts of a pack fire after a few seconds, instead of minutes. */
export async function hurryRules(api: APIRequestContext, pack: string) {
  const groups = async () => {
    const { items } = await (await api.get("/api/v1/rule-groups")).json();
    return items.filter(({ labels }: { labels: Record<string, string> }) => labels.pack === pack);
  };
  await expect.poll(async () => (await groups()).length).toBeGreaterThan(0);
  for (const { name, labels, spec } of await groups()) {
    const rules = spec.rules.map((rule: { for?: string }) => (rule.for ? { ...rule, for: "4s" } : rule));
    await put(api, `rule-groups/${name}`, { ...spec, rules }, labels);
  }
}

/** A handler for a webhook, and the alerts that it got as lines: `firing WebsiteDown Shop: HTTP 500`. */
export function inbox(): [Handler, string[]] {
  const lines: string[] = [];
  const handler: Handler = async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString();
    for (const { status, labels, annotations } of JSON.parse(body).data.alerts) {
      lines.push(`${status} ${labels.alertname} ${annotations.summary}`);
    }
    response.end();
  };
  return [handler, lines];
}

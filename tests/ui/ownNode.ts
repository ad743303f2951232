/** A node of its own beside the portal under test, without programs, for specs about its conf file. */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "@playwright/test";

export interface OwnNode {
  /** Of the account `admin`. */
  password: string;
  dataDir: string;
  log: () => string;
}

/** Runs at `address`, with `conf` as its conf file, until `use` is done with it. */
export async function withNode(address: string, conf: string, use: (node: OwnNode) => Promise<void>) {
  const program = process.env.WATCHKEEP_TEST_BIN;
  if (!program) throw new Error("WATCHKEEP_TEST_BIN names no program: run scripts/ui-test");
  const home = mkdtempSync(join(tmpdir(), "watchkeep-own-"));
  const file = join(home, "watchkeep.toml");
  writeFileSync(file, conf);
  let log = "";
  const flags = ["--conf", file, "--data-dir", join(home, "data"), "--key-file", join(home, "secret.key")];
  // It would write its own address over that of the portal under test.
  const env = { ...process.env, WATCHKEEP_READY_FILE: undefined };
  const child = spawn(program, ["up", ...flags, "--listen", address, "--advertise", address], { env });
  child.stderr.on("data", (text) => (log += text));
  child.stdout.on("data", (text) => (log += text));
  try {
    const password = join(home, "data/initial-admin-password");
    const isThere = () => existsSync(password) && log.includes("watchkeep is ready");
    await expect.poll(isThere).toBe(true);
    await use({ password: readFileSync(password, "utf8").trim(), dataDir: join(home, "data"), log: () => log });
  } finally {
    await ended(child);
    rmSync(home, { recursive: true, force: true });
  }
}

export function ended(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return Promise.resolve();
  return new Promise((resolve) => {
    child.once("exit", () => resolve());
    child.kill("SIGTERM");
  });
}

/**
 * Says in the last lines of a run which tests were skipped and which failed, and why: of a long log many people see
 * no more than its end. With CI=true a skipped test fails the run.
 */
import { stripVTControlCharacters } from "node:util";
import type { FullResult, Reporter, TestCase, TestError } from "@playwright/test/reporter";

/** Of one test. */
const LINES = 15;
/** Of one line: a server's whole response may stand in it. */
const WIDTH = 400;

export default class Reasons implements Reporter {
  private readonly tests = new Set<TestCase>();
  /** Of no test: a file that cannot be read, say. */
  private readonly others: TestError[] = [];

  onTestEnd(test: TestCase) {
    this.tests.add(test);
  }

  onError(error: TestError) {
    this.others.push(error);
  }

  async onEnd({ status }: FullResult) {
    const failed = [...this.tests].filter((test) => test.outcome() === "unexpected");
    const entries = failed.map((test) => `FAILED: ${nameOf(test)}\n${reason(test.results.at(-1)?.errors ?? [])}`);
    const skipped = [...this.tests].filter((test) => test.outcome() === "skipped");
    const isCi = process.env.CI === "true";
    for (const test of skipped) {
      const why = test.annotations.find(({ type }) => type === "skip")?.description ?? "it did not run";
      entries.push(`${isCi ? "FAILED, since CI skips nothing" : "SKIPPED"}: ${nameOf(test)}\n  ${why}`);
    }
    if (this.others.length > 0) entries.push(`FAILED, outside of any test:\n${reason(this.others)}`);
    if (entries.length > 0) process.stdout.write(`\n${entries.join("\n\n")}\n`);
    return { status: status === "passed" && isCi && skipped.length > 0 ? ("failed" as const) : status };
  }
}

/** The run, the project and some groups have empty titles. */
const nameOf = (test: TestCase) => test.titlePath().filter(Boolean).join(" › ");

function reason(errors: readonly TestError[]): string {
  const lines = errors.flatMap(({ message, value, location }) => {
    const place = location ? [`at ${location.file}:${location.line}`] : [];
    return [...place, ...stripVTControlCharacters(message ?? value ?? "").split("\n")];
  });
  const said = lines.filter((line) => line.trim() !== "").slice(0, LINES);
  return said.map((line) => `  ${line.slice(0, WIDTH)}`).join("\n");
}

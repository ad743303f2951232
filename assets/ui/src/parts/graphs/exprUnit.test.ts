import { describe, expect, it } from "vitest";
import { unitOfExpr } from "./exprUnit";

describe("the unit of an expression", () => {
  it("is that of its one metric, as it is or as a rate", () => {
    for (const [expr, unit] of [
      ["node_memory_MemAvailable_bytes", "bytes"],
      ['sum by (instance) (rate(node_network_receive_bytes_total{device!="lo"}[5m]))', "bytes/s"],
      ["topk(5, process_resident_memory_bytes)", "bytes"],
      ["max(up) without (job)", "number"],
      ['1 - avg by (instance) (rate(node_cpu_seconds_total{mode="idle"}[5m]))', "ratio"],
      ['1 - free_bytes{mountpoint="/"} / size_bytes', "ratio"],
      ["rate(node_cpu_seconds_total[5m]) or rate(windows_cpu_time_total[5m])", "ratio"],
      ["sum(a_bytes) / sum(b_bytes)", "ratio"],
      ["node_cpu_seconds_total", "seconds"],
      ["rate(http_requests_total[5m])", "per_second"],
      ["avg_over_time(probe_duration_seconds[1h] offset 1d)", "seconds"],
    ]) {
      expect(unitOfExpr(expr ?? ""), expr).toBe(unit);
    }
  });

  it("is none after any other calculation", () => {
    for (const expr of [
      "a_bytes / b_bytes * 100",
      "a_bytes / b_seconds",
      "a_bytes or b_seconds",
      "",
      "1 - a_bytes",
      "count(a_bytes)",
    ]) {
      expect(unitOfExpr(expr), expr).toBe("number");
    }
  });
});

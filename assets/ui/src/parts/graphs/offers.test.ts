import { describe, expect, it } from "vitest";
import { mostTelling, offerOfMetric } from "./anyMetric";
import { fleetOffers } from "./fleetOffers";
import { selectOf } from "./offer";
import { offersOf } from "./offers";

const titles = (names: string[]) =>
  offersOf(names).offers.map(({ title }) => ("known" in title ? title.known : title.metric));

describe("what is drawn of an address", () => {
  it("begins with the machine where node_exporter tells of it", () => {
    const names = [
      "node_cpu_seconds_total",
      "node_memory_MemAvailable_bytes",
      "node_filesystem_avail_bytes",
      "node_network_receive_bytes_total",
      "process_cpu_seconds_total",
    ];
    expect(titles(names)).toEqual(["cpu", "memory", "disk", "network"]);
    expect(offersOf(names).machine).toBe(true);
  });

  it("is the best of what another exporter has", () => {
    expect(titles(["probe_success", "probe_duration_seconds", "probe_ssl_earliest_cert_expiry"])).toEqual([
      "answer_time",
      "answers",
      "certificate",
    ]);
    const shop = [
      "go_goroutines",
      "process_resident_memory_bytes",
      "shop_build_info",
      "shop_http_requests_total",
      "shop_http_duration_seconds_bucket",
      "shop_http_duration_seconds_count",
      "shop_http_duration_seconds_sum",
      "shop_stock_items",
      "up",
      "watchkeep_check_state",
      "watchkeep_check_up",
    ];
    expect(titles(shop)).toEqual([
      "shop_http_requests_total",
      "shop_http_duration_seconds",
      "shop_stock_items",
      "process_memory",
    ]);
    expect(offersOf(shop).machine).toBe(false);
    expect(titles([])).toEqual([]);
  });

  it("draws what only grows as how fast it grows, and a histogram as its average", () => {
    const select = selectOf('instance="a:1"', 60);
    const expr = (name: string, names: string[] = []) => offerOfMetric(name, names).curves(select)[0]?.expr;
    expect(expr("sent_bytes_total")).toBe('rate(sent_bytes_total{instance="a:1"}[60s])');
    expect(offerOfMetric("sent_bytes_total", []).unit).toBe("bytes/s");
    expect(expr("queue_length")).toBe('queue_length{instance="a:1"}');
    const both = ["t_seconds_sum", "t_seconds_count"];
    expect(expr("t_seconds_count", both)).toBe(
      'rate(t_seconds_sum{instance="a:1"}[60s]) / rate(t_seconds_count{instance="a:1"}[60s])',
    );
    expect(mostTelling(both, 5)).toHaveLength(1);
  });

  it("of a whole project are its services, then its machines, a line each", () => {
    const machine = ["node_cpu_seconds_total", "process_resident_memory_bytes"];
    const all = (names: string[]) =>
      fleetOffers(names).map(({ title }) => ("known" in title ? title.known : title.metric));
    expect(all([...machine, "shop_requests_total", "redis_connected_clients"])).toEqual([
      "connections",
      "shop_requests_total",
      "cpu",
    ]);
    expect(all(["process_resident_memory_bytes"])).toEqual(["process_memory"]);
    const select = selectOf('project="shop"', 60);
    const offers = fleetOffers([...machine, "redis_connected_clients"]);
    const curves = offers.flatMap((offer) => offer.curves(select));
    expect(curves.map(({ by }) => by)).toEqual([["instance"], ["instance"]]);
    expect(curves[1]?.expr).toContain('node_cpu_seconds_total{project="shop",mode="idle"}');
  });
});

import { describe, expect, it } from "vitest";
import type { ExporterProgram, ExporterResource } from "../../api/hosts";
import { draftOf, faultsOf, lookOf, placesOf, specOf, startWith, withoutHost } from "./draft";

const mysqld: ExporterProgram = {
  name: "mysqld_exporter",
  title: "MySQL and MariaDB",
  versions: [],
  port: 9104,
  parameters: { "mysqld.address": "127.0.0.1:3306" },
  environment: {},
  secrets: ["MYSQLD_EXPORTER_PASSWORD"],
};

describe("the form of an exporter", () => {
  it("begins with what its program usually needs", () => {
    const empty = draftOf(undefined, "db-1");
    const draft = { ...empty, ...startWith(mysqld, empty, ["mysqld"]) };
    expect(draft.name).toBe("mysqld-2");
    expect(faultsOf(draft)).toEqual({});
    // An unselected secret is omitted.
    expect(specOf(draft)).toEqual({
      program: "mysqld_exporter",
      hosts: ["db-1"],
      port: 9104,
      parameters: { "mysqld.address": "127.0.0.1:3306" },
    });
  });

  it("writes what it has read", () => {
    const spec = {
      title: "MySQL",
      program: "mysqld_exporter",
      matchers: ['role="db"'],
      central: true,
      parameters: { "collect.heartbeat": "", "mysqld.address": "a=b" },
      environment: { LANG: "C" },
      secrets: [
        { secret: "cnf", parameter: "config.my-cnf" },
        { secret: "pw", variable: "PW" },
      ],
      project: "shop",
      labels: { tier: "back" },
    };
    const read = draftOf({ name: "mysql", spec } as unknown as ExporterResource);
    expect(specOf(read)).toEqual(spec);
    const pasted = { ...read, parameters: "--collect.heartbeat\n\n -mysqld.address=a=b " };
    expect(specOf(pasted).parameters).toEqual(spec.parameters);
    const asks = { path: "/snmp", targets: ["10.0.0.1"], params: { module: "if_mib" } };
    expect(specOf(read, { ...spec, asks })).toEqual({ ...spec, asks });
  });

  it("needs no host where it runs on the nodes", () => {
    const draft = { ...draftOf(undefined), name: "x", program: "snmp_exporter", central: true };
    expect(faultsOf(draft)).toEqual({});
    expect(specOf(draft)).toEqual({ program: "snmp_exporter", central: true });
  });

  it("says what is missing", () => {
    const draft = { ...draftOf(undefined), name: "x", port: "70000", environment: "LANG", labels: ["a"] };
    expect(faultsOf(draft)).toEqual({
      program: "required",
      hosts: "required",
      port: "port",
      environment: "pairs",
      labels: "pairs",
    });
  });
});

it("an exporter goes with its last machine, and nodes are machines, too", () => {
  const spec = { program: "snmp_exporter", hosts: ["a", "b"] };
  expect(withoutHost(spec, "a")).toEqual({ ...spec, hosts: ["b"] });
  expect(withoutHost({ ...spec, hosts: ["a"] }, "a")).toBeUndefined();
  const central = { ...spec, hosts: ["a"], central: true };
  expect(withoutHost(central, "a")).toEqual({ ...central, hosts: [] });
});

it("an exporter is well once it was scraped", () => {
  const running = { state: "running", version: "1", since: "", log: [] } as const;
  const seen = { ...running, log: [] };
  expect(lookOf(null, undefined)).toBe("coming");
  expect(lookOf(seen, undefined)).toBe("unscraped");
  expect(lookOf(seen, "up")).toBe("running");
  expect(lookOf({ ...seen, state: "failing" }, "down")).toBe("failing");
});

it("an exporter may be on hosts and on nodes", () => {
  const running = { state: "running", version: "1", since: "", log: [] } as const;
  const seen = { ...running, log: [] };
  const observed = { hosts: { "db-1": seen }, nodes: { mon1: seen, mon2: null }, missing: [] };
  const health = new Map([
    ["snmp db-1", "down"],
    ["snmp snmp", "up"],
  ] as const);
  const places = placesOf({ name: "snmp", observed }, health);
  expect(places.map(({ machine, isNode, look }) => [machine, isNode, look])).toEqual([
    ["db-1", false, "unscraped"],
    ["mon1", true, "running"],
    ["mon2", true, "coming"],
  ]);
  expect(placesOf({ name: "snmp" }, health)).toEqual([]);
});

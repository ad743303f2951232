import { describe, expect, it } from "vitest";
import type { Pack, PackField } from "../../api/packs";
import { changeOf, draftOf, faultsOf, filledOf, kindOf, listOf, storedDraftOf } from "./draft";
import { accountOf, placed, startsNewHistory } from "./place";

const field = (name: string, type: PackField["type"], more: Partial<PackField> = {}): PackField => ({
  name,
  type,
  title: name,
  help: "",
  choices: [],
  default: "",
  optional: false,
  advanced: false,
  ...more,
});

const redis: Pack = {
  name: "redis",
  title: "Redis",
  type: "database",
  about: "",
  fields: [
    field("hosts", "hosts"),
    field("address", "text", { default: "redis://127.0.0.1:6379" }),
    field("password", "secret", { optional: true }),
    field("names", "words", { default: "a,b", optional: true }),
  ],
  program: "redis_exporter",
  program_missing: false,
  single: false,
  needs_name: false,
  manual: "",
  services: [],
};

describe("the form of a pack", () => {
  it("begins with the host and what most take", () => {
    const draft = draftOf(redis, { host: "db-1", fill: ["address=redis://127.0.0.1:6380", "x=y"] });
    expect(draft).toEqual({
      hosts: ["db-1"],
      address: "redis://127.0.0.1:6380",
      password: "",
      names: ["a", "b"],
      name: "",
    });
    expect(Object.values(faultsOf(redis, draft)).filter(Boolean)).toEqual([]);
  });

  it("says what is missing, and takes any name", () => {
    const faults = faultsOf(redis, { ...draftOf(redis), address: " ", name: "Main Cache" });
    expect(faults).toEqual({ hosts: "required", address: "required" });
  });

  it("sends passwords apart and as they are", () => {
    const draft = { ...draftOf(redis, { host: "db-1" }), password: " x ", names: [] };
    expect(filledOf(redis, draft)).toEqual({
      values: { hosts: ["db-1"], address: "redis://127.0.0.1:6379", names: [] },
      secrets: { password: " x " },
    });
    expect(filledOf(redis, { ...draft, password: "", name: "cache" })).toMatchObject({
      title: "cache",
      secrets: {},
    });
  });

  it("sends only what was changed in an existing service", () => {
    const values = { hosts: ["db-1"], address: "redis://127.0.0.1:6379" };
    const start = storedDraftOf(redis, { title: "Cache", values, sealed: ["password"] });
    expect(changeOf(redis, start, start, [])).toEqual({ values: {}, secrets: {} });
    expect(changeOf(redis, start, { ...start, name: "", hosts: ["db-2"] }, ["password"])).toEqual({
      title: "",
      values: { hosts: ["db-2"] },
      secrets: { password: "" },
    });
  });

  it("is for those who may declare what it declares", () => {
    expect(kindOf(redis)).toBe("exporter");
    expect(kindOf({ ...redis, program: null })).toBe("scrape-job");
    expect(kindOf({ ...redis, program: null, fields: [field("targets", "list")] })).toBe("target");
  });
});

describe("the place of an exporter", () => {
  const pack: Pack = {
    ...redis,
    fields: [field("hosts", "hosts", { optional: true }), ...redis.fields.slice(1)],
    central: { addresses: ["10.0.0.1"], account: `ACL SETUSER \${user} on` },
  };
  const hosts = [{ name: "db-1", spec: { address: "10.0.0.7" } }];
  const at = (address: string, central = "") => placed(pack, { ...draftOf(pack), address, central }, hosts);

  it("follows the address until the user chooses", () => {
    expect(at("redis://10.0.0.7:6379")).toMatchObject({ hosts: ["db-1"], central: "" });
    expect(at("cache.example:6379")).toMatchObject({ hosts: [], central: "true" });
    expect(faultsOf(pack, at("cache.example:6379"))).toEqual({});
    expect(faultsOf(pack, at("cache.example:6379", "false"))).toEqual({ hosts: "required" });
    expect(faultsOf(pack, at("redis://[::1]:6379"))).toEqual({ hosts: "required" });
  });

  it("keeps the history of one machine", () => {
    expect(startsNewHistory(pack, { hosts: ["a"] }, { central: "true" })).toBe(false);
    expect(startsNewHistory(pack, { hosts: ["a", "b"] }, { central: "true" })).toBe(true);
  });

  it("shows the account once it has a name", () => {
    expect([accountOf(pack, {}), accountOf(pack, { user: "a$&" })]).toEqual(["", "ACL SETUSER a$& on"]);
  });
});

it("splits a list at commas, but not within a URL", () => {
  const targets = "a:1,b:2 http://c/?x=1,2,https://d/,";
  expect(listOf({ targets }, "targets")).toEqual(["a:1", "b:2", "http://c/?x=1,2", "https://d/"]);
});

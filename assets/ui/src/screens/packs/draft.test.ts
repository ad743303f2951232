import { describe, expect, it } from "vitest";
import type { Pack, PackField } from "../../api/packs";
import { changeOf, draftOf, faultsOf, filledOf, kindOf, storedDraftOf } from "./draft";

const field = (name: string, type: PackField["type"], more: Partial<PackField> = {}): PackField => ({
  name,
  type,
  title: name,
  help: "",
  choices: [],
  default: "",
  optional: false,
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

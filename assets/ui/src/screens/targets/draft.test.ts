import { describe, expect, it } from "vitest";
import {
  addressOf,
  defaultJob,
  defaultProject,
  documentsOf,
  draftOf,
  emptyDraft,
  faultsOf,
  isAddress,
  nameFor,
  specOf,
  withAddresses,
} from "./draft";

const good = {
  name: "web-1",
  title: "Web 一",
  job: "node",
  project: "shop",
  addresses: ["10.0.0.5:9100"],
  labels: ["rack=a=1"],
};

describe("a target's draft", () => {
  it("takes host names, IPv4 and bracketed IPv6 with a port, and nothing else", () => {
    for (const address of ["10.0.0.5:9100", "db-1.lan:80", "[::1]:9100"])
      expect(isAddress(address)).toBe(true);
    for (const address of ["db-1", "db:0", "db:70000", "http://db:80", "a b:1", "::1:9100", "db:80/x"]) {
      expect(isAddress(address), address).toBe(false);
    }
  });

  it("has defaults for project and job", () => {
    expect(defaultProject([], true)).toBe("default");
    expect(["db:9100", "api:8080"].map(defaultJob)).toEqual(["node", "app"]);
    expect(defaultProject([], false)).toBe("");
    expect(defaultProject(["shop"], true)).toBe("shop");
    expect(defaultProject(["shop", "till"], true)).toBe("");
  });

  it("names every field that is wrong", () => {
    expect(faultsOf(good)).toEqual({});
    expect(faultsOf(emptyDraft)).toEqual({
      name: "required",
      job: "required",
      project: "required",
      addresses: "addresses",
    });
    expect(faultsOf({ ...good, name: "Web", labels: ["1=a"] })).toEqual({ name: "name", labels: "label" });
    expect(faultsOf({ ...good, labels: ["a=1", "a=2"] })).toEqual({ labels: "labels_twice" });
    expect(faultsOf({ ...good, addresses: ["10.0.0.5"] })).toEqual({ addresses: "address" });
  });

  it("keeps equal signs in label values and reads back what it wrote", () => {
    expect(specOf(good).labels).toEqual({ rack: "a=1" });
    expect(draftOf("web-1", specOf(good))).toEqual(good);
    expect(draftOf("web-1", specOf({ ...good, shard: "0" })).shard).toBe("0");
  });

  it("suggests a valid name for any address", () => {
    for (const address of ["10.0.0.5:9100", "[fe80::1]:9100", "DB.lan:80"]) {
      expect(faultsOf({ ...good, name: nameFor(address) })).toEqual({});
    }
  });

  it("declares a project and a job only where they are new", () => {
    const kinds = (jobs: string[], projects: string[]) =>
      documentsOf(good, { jobs, projects }).map((document) => document.kind);
    expect(kinds(["node"], ["shop"])).toEqual(["target"]);
    expect(kinds([], [])).toEqual(["project", "scrape-job", "target"]);
  });
});

it("edits a website without refusing its URL or losing its check", () => {
  const spec = {
    job: "blackbox-http",
    project: "shop",
    targets: ["https://shop.example/"],
    check: { method: "HEAD" },
  };
  const draft = draftOf("shop", spec as Parameters<typeof draftOf>[1]);
  expect(faultsOf(draft)).toEqual({});
  expect(specOf(draft)).toEqual(spec);
});

it("takes the address from a pasted URL, unless a part of it would be lost", () => {
  expect(addressOf("http://192.0.2.61:9100/metrics")).toBe("192.0.2.61:9100");
  expect(addressOf("http://[::1]/")).toBe("[::1]:80");
  for (const url of ["https://a:1/metrics", "http://a:1/stats", "http://a:1/metrics?b", "http://u@a:1"])
    expect(addressOf(url)).toBe(url);
});

it("scrapes any URL, and keeps a pasted password out of the addresses that are shown", () => {
  const draft = { ...good, ...withAddresses(good, ["https://ann:p%40ss$&@gateway/cart", "b:80"]) };
  expect(draft.addresses).toEqual(["https://gateway/cart", "b:80"]);
  expect(faultsOf(draft)).toEqual({});
  expect(faultsOf({ ...draft, password: "" })).toEqual({ password: "required" });
  expect(specOf(draft)).toMatchObject({
    targets: ["https://ann:p%40ss%24%26@gateway/cart", "http://ann:p%40ss%24%26@b:80/metrics"],
    scrape: {},
  });
  const scrape = { basic_auth: { username: "ann", password_secret: "cart" } };
  const stored = { job: "app", project: "shop", targets: ["http://b:80/metrics"], scrape };
  const edited = draftOf("cart", stored);
  expect(specOf({ ...edited, ...withAddresses(edited, edited.addresses) })).toEqual(stored);
});

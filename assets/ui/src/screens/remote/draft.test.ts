import { describe, expect, it } from "vitest";
import type { RemoteStorageResource, Sender } from "../../api/remoteStorages";
import { type Draft, draftOf, faultsOf, sentenceOf, specOf } from "./draft";

describe("the form of a remote storage", () => {
  it("writes what it has read, and keeps what it does not show", () => {
    const spec = {
      title: "Mimir",
      url: "https://mimir.example/api/v1/push",
      matchers: ['__name__=~"job:.*"'],
      headers: { "X-Scope-OrgID": "a=b" },
      authorization: { type: "Token", credentials_secret: "mimir" },
      tls_config: { ca: "-----BEGIN CERTIFICATE-----" },
      protocol: 2,
      queue_config: { max_shards: 5 },
      read: { url: "https://mimir.example/read", read_recent: true, filter_external_labels: false },
    };
    const read = draftOf({ name: "mimir", spec } as unknown as RemoteStorageResource);
    expect(faultsOf(read)).toEqual({});
    expect(specOf(read, spec)).toEqual(spec);
    const open = specOf({ ...read, login: "none", read: "", protocol: "1" }, spec);
    expect(open).not.toHaveProperty("authorization");
    expect(open).not.toHaveProperty("read");
    expect(open).not.toHaveProperty("protocol");
  });

  it("says what is missing", () => {
    const empty = draftOf(undefined);
    const draft: Draft = { ...empty, name: "x", url: "far", login: "password", headers: ["a"] };
    expect(faultsOf(draft)).toEqual({
      url: "url",
      headers: "pairs",
      username: "required",
      secret: "required",
    });
  });
});

describe("how sending goes", () => {
  const counts = { pending: 0, failed: 0, dropped: 0 };
  const sender: Sender = { node: "a", component: "prometheus", state: "current", ...counts };
  const of = (state: Sender["state"], more: Partial<Sender> = {}) =>
    sentenceOf({
      name: "far",
      state,
      text: "",
      reads: false,
      senders: [sender, { ...sender, state, ...more }],
    });

  it("is said by the worst of all", () => {
    expect(of("current")).toEqual({ key: "current" });
    expect(of("behind", { behind_seconds: 180 })).toEqual({ key: "behind", seconds: 180 });
    expect(of("behind")).toEqual({ key: "never" });
    expect(of("losing", { failed: 2, dropped: 1 })).toEqual({ key: "lost", count: 3 });
    expect(of("losing", { behind_seconds: 9000 })).toEqual({ key: "too_late", seconds: 9000 });
  });
});

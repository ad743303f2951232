import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { Objects } from "../../api/objects";
import type { Way } from "../../parts/useReach";
import { documentOf, draftOf, faultsOf } from "./channel";
import { freeName } from "./SecretField";
import { offered, services } from "./services";

const usual = { send_resolved: true, timeout_seconds: 30 };
const declared = (spec: object) =>
  ({ name: "c", labels: { team: "ops" }, spec: { ...usual, ...spec } }) as unknown as Objects["channel"];
const kinds = Object.keys(services) as Way[];

/** Of each kind, one with everything in it. */
const whole: Record<Way, object> = {
  mail: {
    title: "Ops",
    project: "shop",
    host: "mail.example.org",
    port: 465,
    tls: "tls",
    ca: "-----BEGIN CERTIFICATE-----\n",
    username: "watchkeep",
    password_secret: "smtp",
    token_url: "https://login.example/token",
    client_id: "wk",
    from: "Watchkeep <w@example.org>",
    to: ["li@example.org"],
    contacts: ["li"],
    language: "zh",
  },
  webhook: {
    url: "https://h/x",
    headers: { "X-A": "b: c" },
    secret_headers: { Authorization: "push-token" },
    format: "alertmanager",
    template: '{"text": "{{ text }}"}\n',
    content_type: "text/json",
    language: "zh",
    sign_secret: "s",
    success: { field: "errcode", equals: 0 },
  },
  slack: { address_secret: "a", mention: ["here"], callback_secret: "k" },
  teams: { address_secret: "a", mention: ["ann@corp.example"], language: "zh" },
  telegram: { token_secret: "t", chat: "-100123", thread: 7, picture: false, url: "http://bots.example" },
  discord: { address_secret: "a" },
  pagerduty: { token_secret: "t", url: "https://events.eu.pagerduty.com" },
  syslog: { host: "logs.example", port: 6_514, transport: "tls", facility: "daemon", ca: "-----BEGIN\n" },
  exec: { program: "call-gate.sh" },
  "wecom-robot": { address_secret: "a", mention: ["13800000000", "all"], language: "zh" },
  "dingtalk-robot": { token_secret: "t", sign_secret: "s", keyword: "告警", language: "zh" },
  "feishu-robot": { address_secret: "a", sign_secret: "s", keyword: "告警" },
  "wecom-app": {
    corp_id: "ww1",
    agent_id: 1_000_002,
    app_secret: "s",
    users: ["li.na"],
    departments: [2, 7],
    callback_secret: "k",
  },
  "dingtalk-app": { app_id: "ding1", app_secret: "s", agent_id: 2_483_549_301, to: ["manager4220"] },
  "feishu-app": { app_id: "cli_1", app_secret: "s", to: ["oc_1"], url: "https://open.larksuite.com" },
  wechat: {
    app_id: "wx1",
    app_secret: "s",
    template: "t",
    params: { thing1: "name" },
    to: ["o-1"],
    callback_secret: "k",
  },
  "aliyun-sms": {
    key_id: "k",
    key_secret: "s",
    sign_name: "值守",
    template: "SMS_1",
    params: { host: "instance" },
    contacts: ["li"],
  },
  "tencent-sms": {
    key_id: "k",
    key_secret: "s",
    app_id: "1400000000",
    sign_name: "值守",
    template: "1234567",
    params: ["name", "count"],
    to: ["+8613800000000"],
    region: "ap-beijing",
  },
  "twilio-sms": { account: "AC01", token_secret: "t", from: "+15551234567", to: ["+15557654321"] },
  "aliyun-voice": {
    key_id: "k",
    key_secret: "s",
    template: "TTS_1",
    from: "4001112222",
    params: { what: "summary" },
    to: ["13800000000"],
  },
  "tencent-voice": {
    key_id: "k",
    key_secret: "s",
    app_id: "1400000000",
    template: "4321",
    params: ["name"],
    contacts: ["li"],
    callback_secret: "k",
  },
  "twilio-voice": {
    account: "AC01",
    token_secret: "t",
    from: "+15551234567",
    to: ["+15557654321"],
    acknowledge: true,
  },
  bark: { token_secret: "t", encrypt_secret: "k" },
  ntfy: { topic: "ops", token_secret: "t", url: "http://ntfy.example" },
  gotify: { url: "http://push.example", token_secret: "t" },
};

describe("channels in their form", () => {
  it.each(kinds)("come out as they went in: %s", (kind) => {
    const before = declared({ type: kind, ...whole[kind] });
    const draft = draftOf(kind, before, "", "en");
    expect(Object.values(faultsOf(kind, draft)).filter(Boolean)).toEqual([]);
    expect(documentOf(kind, draft, before)).toEqual({
      kind: "channel",
      name: "c",
      labels: { team: "ops" },
      spec: before.spec,
    });
  });

  it("ask for all that a channel can be told", async () => {
    const { readFile } = await import("node:fs/promises");
    const text = await readFile(join(process.cwd(), "../../assets/api/openapi.json"), "utf8");
    const all: { properties: Record<string, { const?: Way }> }[] =
      JSON.parse(text).components.schemas.Channel.oneOf;
    const shared = [
      "type",
      "title",
      "project",
      "send_resolved",
      "timeout_seconds",
      "daily_limit",
      "findings",
    ];
    expect(all.map(({ properties }) => properties.type?.const).sort()).toEqual([...kinds].sort());
    for (const { properties } of all) {
      const kind = properties.type?.const as Way;
      const formFields = [...shared, ...services[kind].fields.flat().map(({ name }) => name)];
      for (const name of Object.keys(properties)) expect(formFields, `${kind} has ${name}`).toContain(name);
    }
  });

  it.each(kinds)("lack what is required and say no more than that: %s", (kind) => {
    const draft = { ...draftOf(kind, undefined, "shop", "zh"), name: "c" };
    const fields = services[kind].fields.flat();
    const empty = fields.filter((it) => it.required && it.when === undefined && !("start" in it && it.start));
    const faults = faultsOf(kind, draft);
    for (const { name } of empty) expect(faults[name], name).toBe("required");
    const specFields = Object.keys(documentOf(kind, draft, undefined).spec as object);
    const speaks = fields.some(({ as, when }) => as === "language" && when === undefined);
    const most = ["project", "type", "send_resolved", "timeout_seconds", ...(speaks ? ["language"] : [])];
    // The API requires it, even if it is empty.
    if (kind === "wechat") most.push("to");
    expect(specFields.sort()).toEqual(most.sort());
  });

  it("keep what the form does not know, and lose what was taken out", () => {
    const before = declared({ type: "slack", address_secret: "a", mention: ["here"], colour: "red" });
    const draft = { ...draftOf("slack", before, "", "en"), mention: [] };
    expect(documentOf("slack", draft, before).spec).toEqual({
      ...usual,
      type: "slack",
      address_secret: "a",
      colour: "red",
    });
  });

  it("ask for the chat of a bot in Slack, and then for no webhook", () => {
    const draft = { ...draftOf("slack", undefined, "", "en"), name: "x" };
    expect(faultsOf("slack", draft)).toMatchObject({ address_secret: "required" });
    const faults = faultsOf("slack", { ...draft, token_secret: "bot" });
    expect(faults).toMatchObject({ address_secret: undefined, chat: "required" });
  });

  it("wake nobody to say that an alert is over", () => {
    expect(draftOf("twilio-voice", undefined, "", "en").send_resolved).toBe(false);
    expect(draftOf("twilio-sms", undefined, "", "en").send_resolved).toBe(true);
  });

  it("name a password's secret only where there is an account", () => {
    const before = declared({ type: "mail", ...whole.mail });
    const draft = { ...draftOf("mail", before, "", "en"), password_secret: "" };
    expect(faultsOf("mail", draft).password_secret).toBe("required");
    const open = { ...draftOf("mail", before, "", "en"), username: "" };
    expect(faultsOf("mail", open).password_secret).toBeUndefined();
    expect(documentOf("mail", open, before).spec).not.toHaveProperty("password_secret");
  });

  it("say what the answer to a webhook has to say, and nothing of a template that is not there", () => {
    const before = declared({ type: "webhook", url: "https://h/x" });
    const draft = (success: string) => ({ ...draftOf("webhook", before, "", "en"), language: "zh", success });
    for (const [line, success] of [
      ["data.code = 20000", { field: "data.code", equals: 20_000 }],
      ["ok=true", { field: "ok", equals: true }],
      ["status=OK", { field: "status", equals: "OK" }],
    ] as const) {
      expect(faultsOf("webhook", draft(line)).success).toBeUndefined();
      expect(documentOf("webhook", draft(line), before).spec).toEqual({ ...before.spec, success });
    }
    expect(faultsOf("webhook", draft("errcode")).success).toBe("pairs");
  });

  it("reach somebody, at an address", () => {
    const empty = { ...draftOf("mail", undefined, "", "en"), name: "m", host: "h", from: "w@h" };
    expect(faultsOf("mail", empty).to).toBeUndefined();
    expect(faultsOf("mail", { ...empty, project: "shop" }).to).toBe("recipients");
    expect(faultsOf("mail", { ...empty, to: ["li"] }).to).toBe("mails");
    expect(faultsOf("mail", { ...empty, contacts: ["li"] }).to).toBeUndefined();
    expect(faultsOf("webhook", { ...draftOf("webhook", undefined, "", "en"), url: "h.example" }).url).toBe(
      "url",
    );
  });
});

describe("the kinds", () => {
  it("are all offered once, in China those first that are used there", () => {
    expect(offered("en")).toEqual(kinds);
    expect([...offered("zh-CN")].sort()).toEqual([...kinds].sort());
    expect(offered("zh").slice(0, 3)).toEqual(["wecom-robot", "dingtalk-robot", "feishu-robot"]);
  });

  it("never put a value into the secret of another channel", () => {
    expect(freeName("robot-token", [])).toBe("robot-token");
    expect(freeName("robot-token", ["robot-token", "robot-token-2"])).toBe("robot-token-3");
  });
});

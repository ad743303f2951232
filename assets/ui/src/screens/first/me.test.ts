import { expect, it } from "vitest";
import type { Objects } from "../../api/objects";
import { contactOf, ME, mailServer, reachByMail, receiverOf, type Told, usualReceiver } from "./me";

const account = { user: "Li.Na", title: "Li Na" };
const object = (kind: string, name: string, spec: object) => ({
  kind,
  name,
  labels: {},
  revision: "3",
  spec,
});
const contact = (name: string, mail?: string) => object("contact", name, { mail }) as Objects["contact"];
const channel = (name: string, spec: object) =>
  object("channel", name, spec) as unknown as Objects["channel"];
const receiver = (name: string, ...channels: string[]) =>
  object("receiver", name, { channels }) as Objects["receiver"];
const server = { type: "mail", host: "mx.example", from: "w@b.c", password_secret: "mx", to: ["a@b.c"] };
const nobody: Told = { contacts: [], channels: [], receivers: [], teams: [] };

it("finds one's own contact by name or address", () => {
  const [own, other] = [contact("li-na"), contact("sam", "Li.Na")];
  expect(contactOf(account, [other, own])).toBe(own);
  expect(contactOf(account, [other])).toBe(other);
  expect(contactOf(account, [contact("sam")])).toBeUndefined();
});

it("notifies oneself first, then one's team, then whoever is notified of everything", () => {
  const known: Told = {
    contacts: [contact("li-na", "li@shop.example")],
    channels: [channel("own", { ...server, to: [], contacts: ["li-na"] }), channel("all", server)],
    receivers: [receiver("everybody", "own", "all"), receiver("li", "own")],
    teams: [object("team", "retail", { members: ["li-na"], receiver: "everybody" }) as Objects["team"]],
  };
  expect(usualReceiver(account, known, true, undefined)).toBe("li");
  const without = { ...known, receivers: known.receivers.slice(0, 1) };
  expect(usualReceiver(account, without, true, undefined)).toBe(ME);
  expect(usualReceiver(account, without, false, "ops")).toBe("everybody");
  expect(usualReceiver(account, { ...without, teams: [] }, false, "ops")).toBe("ops");
  expect(usualReceiver(account, nobody, false, undefined)).toBe("");
});

it("sends over a known mail server, whose password only an administrator gives on", () => {
  const told = { ...nobody, channels: [channel("all", server)] };
  expect(mailServer(told, false)).toBeUndefined();
  const known = mailServer(told, true);
  if (known === undefined) throw new Error("there is one");
  const { receiver, documents } = reachByMail(account, "li@shop.example", known, undefined);
  expect(receiver).toBe("li-na");
  expect(documents).toMatchObject([
    { kind: "contact", name: "li-na", spec: { title: "Li Na", mail: "li@shop.example" } },
    { kind: "channel", spec: { host: "mx.example", password_secret: "mx", contacts: ["li-na"] } },
    { kind: "receiver", name: "li-na", spec: { channels: ["li-na-mail"] } },
  ]);
  expect(documents[1]?.spec).not.toHaveProperty("to");
  const again = reachByMail(account, "li@shop.example", known, contact("li", "li@shop.example"));
  expect(again.documents.map(({ kind }) => kind)).toEqual(["channel", "receiver"]);
});

it("makes a receiver of a channel that was just described", () => {
  const described = { kind: "channel", name: "chat", spec: { type: "slack", title: "Ops" } };
  const spec = { title: "Ops", channels: ["chat"] };
  expect(receiverOf(described, ["ops"])).toEqual({ kind: "receiver", name: "chat", spec });
  expect(receiverOf(described, ["chat", "chat-2"])).toEqual({ kind: "receiver", name: "chat-2-2", spec });
});

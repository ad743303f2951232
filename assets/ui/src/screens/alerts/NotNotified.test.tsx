import { cleanup, screen } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import type { Alert, TimelineEntry } from "../../api/types";
import { renderAt } from "../../testing/renderAt";
import { sampleAlert } from "../../testing/samples";
import { Receipts } from "./Receipts";

afterEach(cleanup);

const route = { what: "route", name: "ops", more: "" };
const cases: [Partial<Alert>, object, RegExp][] = [
  [{ state: "firing", receivers: [] }, { what: "nobody" }, /No route leads to a receiver/],
  [{ state: "firing", receivers: ["ops"] }, route, /still collecting/],
  [{ state: "firing", receivers: ["ops"] }, { what: "outside", name: "ops", more: "day" }, /only.*day/],
  [{ state: "silenced", receivers: ["ops"] }, route, /It is silenced/],
];

it.each(cases)("says why nobody was notified: %j %j", async (change, step, reason) => {
  vi.stubGlobal("scrollTo", vi.fn());
  vi.stubGlobal("fetch", async () => Response.json({ steps: [step] }));
  const alert = sampleAlert({ ...change, labels: { alertname: "RedisDown" }, timeline: [] });
  renderAt("/", () => <Receipts alert={alert} />);
  expect(await screen.findByText(reason)).toBeVisible();
});

it("says that no route matches although a subscriber was mailed", async () => {
  vi.stubGlobal("scrollTo", vi.fn());
  vi.stubGlobal("fetch", async () => Response.json({ steps: [], items: [] }));
  const mail = { what: "delivered", receiver: "subscriber/ann", at: "2026-01-01T00:00:00Z", text: "" };
  const alert = sampleAlert({ state: "firing", receivers: [], timeline: [mail as TimelineEntry] });
  renderAt("/", () => <Receipts alert={alert} />);
  expect(await screen.findByText("No recipients besides subscribers")).toBeVisible();
  expect(screen.getByText(/No route leads to a receiver/)).toBeVisible();
});

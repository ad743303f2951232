import { expect, it } from "vitest";
import { stateSince } from "./stateSince";

const at = (hour: number) => `2026-11-21T${hour}:00:00.000Z`;
const open = { outage: true, from: at(14) };
const over = { outage: true, from: at(10), to: at(11) };

it("a state begins with the event that agrees with it, and is of unknown age without one", () => {
  const since = (state: "up" | "down", events: (typeof open)[]) => stateSince({ state, alerts: [] }, events);
  expect(since("down", [open, over])).toBe(Date.parse(at(14)));
  expect(since("up", [over])).toBe(Date.parse(at(11)));
  expect([since("down", [over]), since("up", [open, over]), since("up", [])]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});

import { expect, it } from "vitest";
import type { TimelineEntry } from "../../api/types";
import { withoutPassedSteps } from "./timeline";

it("keeps of each message how it ended, its failed attempts, or that it still waits", () => {
  const steps = "queued:a queued:b queued:c sent:a sent:b delivered:a sent:b delivered:b".split(" ");
  const entries = steps.map((step) => step.split(":")).map(([what, channel]) => ({ what, channel }));
  const kept = withoutPassedSteps(entries as TimelineEntry[]).map(
    ({ what, channel }) => `${what}:${channel}`,
  );
  expect(kept).toEqual(["queued:c", "sent:b", "delivered:a", "delivered:b"]);
});

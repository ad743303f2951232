import { describe, expect, it } from "vitest";
import type { Receipt, Receipts } from "../../api/types";
import { sampleAlert, sampleReceipt } from "../../testing/samples";
import { notifiedOf, receiptsOf } from "./notified";

const alert = sampleAlert({});
const page = (items: Receipt[], next: string | null = null): Receipts => ({ items, next });
const notified = (items: Receipt[], next?: string) => notifiedOf(alert, page(items, next)).told;

describe("who was told", () => {
  it("says nobody only when every receipt was read", () => {
    expect(notified([])).toBe("nobody");
    expect(notified([], "older")).toBe("unread");
    expect(notifiedOf(alert, undefined).told).toBe("unread");
  });

  it("says the best news that is true", () => {
    expect(notified([sampleReceipt({ state: "pending" })])).toBe("waiting");
    expect(notified([sampleReceipt({ state: "failed" }), sampleReceipt({ state: "pending" })])).toBe(
      "failed",
    );
    expect(notified([sampleReceipt({ state: "failed" }), sampleReceipt({ state: "accepted" })])).toBe(
      "delivered",
    );
  });

  it("does not count what was said about an earlier firing or another alert", () => {
    const earlier = sampleReceipt({ at: "2026-11-21T20:00:00Z" });
    const other = sampleReceipt({
      alerts: [{ fingerprint: "f2", name: "Slow", project: "", severity: "", status: "firing", labels: {} }],
    });
    expect(receiptsOf(alert, [earlier, other])).toEqual([]);
    expect(notified([earlier, other])).toBe("nobody");
  });
});

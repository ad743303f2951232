import { describe, expect, it } from "vitest";
import type { RouteExplanation } from "../../api/notifications";
import type { Receipt } from "../../api/types";
import { sampleAlert, sampleReceipt } from "../../testing/samples";
import { notifiedOf } from "./notified";

const firing = [sampleAlert({ fingerprint: "f1", starts_at: "2026-11-22T00:00:00Z" })];
const page = (items: Receipt[], next: string | null = null) => ({ items, next });
const routed = {
  told: [
    {
      receiver: "team",
      receiver_title: "Shop team",
      people: [
        { name: "li", title: "Li" },
        { name: "anna", title: "" },
      ],
    },
  ],
} as unknown as RouteExplanation;

describe("who was told of what fires", () => {
  it("names the people behind the receivers that have it", () => {
    const receipts = [
      sampleReceipt({ state: "failed", receiver: "other" }),
      sampleReceipt({ state: "accepted" }),
    ];
    expect(notifiedOf(firing, page(receipts), routed)).toEqual({
      what: "told",
      people: ["Li", "anna"],
      ways: ["webhook"],
    });
  });

  it("names the receiver where nobody is known behind it", () => {
    expect(notifiedOf(firing, page([sampleReceipt({})]), undefined).people).toEqual(["team"]);
  });

  it("looks up the title of a receiver on another route", () => {
    const sent = page([sampleReceipt({ receiver: "then.project.shop" })]);
    expect(notifiedOf(firing, sent, routed, () => "Eli").people).toEqual(["Eli"]);
  });

  it("takes neither an end, a test nor an earlier firing for having told", () => {
    const not = [
      sampleReceipt({ about: "resolved" }),
      sampleReceipt({ test: true }),
      sampleReceipt({ at: "2026-11-21T00:00:00Z" }),
    ];
    expect(notifiedOf(firing, page(not), routed).what).toBe("nobody");
    expect(notifiedOf(firing, page(not, "more"), routed).what).toBe("unread");
  });

  it("says that it failed or is on its way", () => {
    expect(notifiedOf(firing, page([sampleReceipt({ state: "pending" })]), routed).what).toBe("waiting");
    const failed = [sampleReceipt({ state: "pending" }), sampleReceipt({ state: "failed" })];
    expect(notifiedOf(firing, page(failed), routed).what).toBe("failed");
  });
});

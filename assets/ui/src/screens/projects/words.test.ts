import i18next from "i18next";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { ProjectHealth } from "../../api/types";
import projects from "../../locales/en/projects.json";
import { clock, outageText, percent, sentence } from "./words";

const t = i18next.t;
beforeAll(async () => {
  await i18next.init({ lng: "en", resources: { en: { translation: { projects } } } });
  vi.setSystemTime(new Date("2026-03-02T00:30"));
});
afterAll(() => void vi.useRealTimers());

function project(change: Partial<ProjectHealth>) {
  const alerts = { critical: 0, warning: 0, info: 0, other: 0, pending: 0, silenced: 0 };
  return { why: [], targets: { up: 12, down: 2, unknown: 0 }, alerts, critical_since: null, ...change };
}

describe("the sentence about a project", () => {
  it("names every reason, the worst first, with what it counts", () => {
    const critical_since = new Date(Date.now() - 60_000).toISOString();
    const words = sentence(
      t,
      "en",
      project({
        critical_since,
        why: [
          { what: "critical_firing", count: 1 },
          { what: "targets_down", count: 2 },
        ],
      }),
    );
    expect(words).toMatch(/^1 critical alert since \d\d:\d\d, 2 of 14 monitors are down\.$/);
  });

  it("says that all is well only where nothing is wrong", () => {
    expect(sentence(t, "en", project({ targets: { up: 3, down: 0, unknown: 0 } }))).toContain("Healthy");
    const informed = { critical: 0, warning: 0, info: 2, other: 0, pending: 0, silenced: 0 };
    expect(sentence(t, "en", project({ alerts: informed }))).toContain("2 informational alerts");
    const rules = project({ targets: { up: 0, down: 0, unknown: 0 } });
    expect(sentence(t, "en", rules)).toBe("Healthy: the rules are being evaluated.");
    const blind = project({ why: [{ what: "no_prometheus", count: 0 }] });
    expect(sentence(t, "en", blind)).not.toContain("Healthy");
  });
});

it("a share never rounds up to all", () => {
  expect([0.99999, 2 / 3, 1, 0].map((share) => percent(share, "en"))).toEqual([
    "99.99%",
    "66%",
    "100%",
    "0%",
  ]);
});

it("a time before midnight has its day", () => {
  expect(clock("2026-03-01T23:44", "en")).toMatch(/^Mar 1\D+23:44$/);
});

it("an outage says why, since when, and who is handling it", () => {
  const since = "2026-03-02T00:10";
  const outage = { id: "a", title: "Shop", project: "", reason: "HTTP 500", alerts: [], n_behind: 0 };
  const handled = { ...outage, since, acknowledged: { by: "ann", name: "Ann", since } };
  expect(outageText(t, "en", handled)).toBe("HTTP 500 · since 00:10 · Ann is handling it");
  expect(outageText(t, "en", outage)).toBe("HTTP 500 · nobody is handling it");
});

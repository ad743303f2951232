import { cleanup, fireEvent, screen, waitFor } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import type { MaintenanceSpec } from "../../api/maintenance";
import { ownZone } from "../../parts/zones";
import { renderAt } from "../../testing/renderAt";
import { MaintenanceDialog } from "./MaintenanceDialog";
import { defaultSchedule, editedSpec, scheduleOf, specOf } from "./schedule";

afterEach(() => {
  cleanup();
  vi.unstubAllGlobals();
});

it("a weekly maintenance takes two clicks, in the browser's zone and the project of its monitors", async () => {
  const saved: { spec: object }[] = [];
  const windows = [{ from: "2030-01-05T12:00:00Z", until: "2030-01-05T14:00:00Z" }];
  vi.stubGlobal("scrollTo", () => {});
  vi.stubGlobal("fetch", async (_: unknown, { method, body }: RequestInit) => {
    if (method === "PUT") saved.push(JSON.parse(String(body)));
    return Response.json({ windows, covered: 7, behind: 4, unmatched: [], project: "shop" });
  });
  const monitors = ["web-1", "web-2"].map((name) => ({ id: `host:${name}`, title: name, project: "shop" }));
  const onClose = vi.fn();
  renderAt("/", () => <MaintenanceDialog monitors={monitors} onClose={onClose} />);
  fireEvent.click(await screen.findByLabelText("Weekly"));
  await screen.findByText(/Jan 5/);
  screen.getByText("It also covers 1 monitor on these machines.");
  screen.getByText("It also covers 4 monitors that depend on them.");
  fireEvent.click(screen.getByRole("button", { name: "Schedule" }));
  await waitFor(() => expect(onClose).toHaveBeenCalled());
  const repeat = { weekdays: [expect.stringMatching(/day$/)] };
  const spec = { project: "shop", monitors: ["host:web-1", "host:web-2"], zone: ownZone(), repeat };
  expect(saved).toMatchObject([{ spec }]);
});

it("each mode has its spec", () => {
  const now = new Date("2026-10-25T12:30:15.250Z");
  const base = defaultSchedule(now, "Europe/Berlin");
  expect(specOf(base, ["a"], now)).toEqual({
    monitors: ["a"],
    duration: "2h",
    starts: "2026-10-25T12:30:15",
  });
  const once = specOf({ ...base, mode: "once", date: "2026-11-01" }, ["a"], now);
  expect([once.starts, once.zone, once.repeat]).toEqual(["2026-11-01T22:00", "Europe/Berlin", undefined]);
  const monthly = (position: typeof base.position) =>
    specOf({ ...base, mode: "monthly", position }, [], now).repeat;
  expect(monthly("second")).toEqual({ weekdays: ["tuesday"], week: 2 });
  expect([monthly("day"), monthly("last_day")]).toEqual([{ day: 1 }, { day: -1 }]);
});

it("an edit keeps what the form cannot show", () => {
  const now = new Date("2026-10-25T12:30:15Z");
  const once = { monitors: ["a"], duration: "2h", starts: "2026-01-13T22:00:30", ended_early: ["x"] };
  const repeats: NonNullable<MaintenanceSpec["repeat"]>[] = [
    { weekdays: ["monday", "friday"], week: -1, until: "2027-01-01" },
    { weekdays: ["sunday"] },
    { day: 15 },
    { day: -1 },
  ];
  const edited = (stored: MaintenanceSpec, part: Partial<ReturnType<typeof scheduleOf>>) =>
    editedSpec(stored, { ...scheduleOf(stored, now), ...part }, now);
  for (const stored of [once, ...repeats.map((repeat) => ({ ...once, repeat, zone: "Asia/Shanghai" }))]) {
    expect(edited(stored, { duration: "3h" })).toEqual({ ...stored, duration: "3h" });
    expect(edited(stored, { time: "03:00" })).toEqual({ ...stored, starts: "2026-01-13T03:00" });
    const started = edited(stored, { mode: "now" });
    expect([started.starts, started.zone, started.repeat]).toEqual([
      "2026-10-25T12:30:15",
      undefined,
      undefined,
    ]);
  }
  const monthly = { ...once, repeat: repeats[0] };
  expect(scheduleOf(monthly, now)).toMatchObject({ mode: "monthly", position: "last", weekday: "monday" });
  expect(edited(monthly, { position: "first" }).repeat).toEqual({
    weekdays: ["monday"],
    week: 1,
    until: "2027-01-01",
  });
});

import { type QueryClient, useQueryClient } from "@tanstack/react-query";
import { act, cleanup, fireEvent, screen, within } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import { renderAt } from "../../testing/renderAt";
import { DailySummary } from "./DailySummary";

afterEach(cleanup);

it("a summary that somebody else saved meanwhile is not overwritten unseen", async () => {
  vi.stubGlobal("scrollTo", vi.fn());
  const saved = (revision: string, time: string) => ({
    kind: "settings",
    name: "default",
    labels: {},
    revision,
    by: "li",
    updated: new Date().toISOString(),
    spec: { daily_summary: { receiver: "web", time, location: "UTC", language: "en" } },
  });
  let settings = saved("1", "08:00");
  vi.stubGlobal("fetch", async (address: string) => {
    const items = new URL(address).pathname.endsWith("/settings") ? [settings] : [];
    return new Response(JSON.stringify({ items, total: items.length }), { status: 200 });
  });
  let queries: QueryClient | undefined;
  renderAt("/", () => {
    queries = useQueryClient();
    return <DailySummary close={() => {}} />;
  });
  fireEvent.change(await screen.findByLabelText("Time"), { target: { value: "09:00" } });
  expect(screen.queryByRole("alert")).toBeNull();
  settings = saved("2", "07:00");
  await act(async () => queries?.invalidateQueries());
  const notice = await screen.findByRole("alert");
  expect(within(notice).getByRole("row", { name: /daily_summary.*07:00.*09:00/s })).toBeVisible();
  fireEvent.click(screen.getByRole("button", { name: "Save" }));
  expect(notice).toHaveFocus();
  expect(screen.getAllByRole("dialog")).toHaveLength(1);
});

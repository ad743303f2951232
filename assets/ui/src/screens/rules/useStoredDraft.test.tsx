import { act, cleanup, renderHook, waitFor } from "@testing-library/react";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { useStoredDraft } from "./useStoredDraft";

interface Form {
  name: string;
}
const start: Form = { name: "" };
const of = { kind: "rule-group", object: "hosts" };

/** The server's stored draft and the requests it received. */
let kept: unknown;
let requests: string[];

beforeEach(() => {
  kept = undefined;
  requests = [];
  localStorage.clear();
  vi.stubGlobal("fetch", async (_: string, { method = "GET", body }: RequestInit) => {
    requests.push(method);
    if (method === "PUT") kept = JSON.parse(String(body));
    if (method === "DELETE") kept = undefined;
    const text = method === "GET" && kept ? JSON.stringify({ kind: of.kind, at: "", ...kept }) : null;
    return new Response(text, { status: text === null ? 204 : 200 });
  });
});
afterEach(() => {
  // A mounted form would keep storing its draft.
  cleanup();
  vi.unstubAllGlobals();
});

test("what was typed elsewhere comes back here", async () => {
  kept = { name: "hosts", content: { key: "rule:a", draft: { name: "Elsewhere" }, at: Date.now() } };
  const { result } = renderHook(() => useStoredDraft("rule:a", start, of));
  await waitFor(() => expect(result.current.draft.name).toBe("Elsewhere"));
  expect(result.current.restored).toBeGreaterThan(0);
});

test("another object's draft stays away", async () => {
  kept = { name: "other", content: { key: "rule:b", draft: { name: "Other" }, at: Date.now() } };
  const { result } = renderHook(() => useStoredDraft("rule:a", start, of));
  await waitFor(() => expect(requests).toEqual(["GET"]));
  expect(result.current.draft.name).toBe("");
});

test("leaving keeps it on the server, saving forgets it", async () => {
  const first = renderHook(() => useStoredDraft("rule:a", start, of));
  act(() => first.result.current.change({ name: "Half" }));
  first.unmount();
  await waitFor(() => expect(kept).toMatchObject({ name: "hosts", content: { draft: { name: "Half" } } }));
  const second = renderHook(() => useStoredDraft("rule:a", start, of));
  await waitFor(() => expect(requests.filter((method) => method === "GET")).toHaveLength(2));
  expect(second.result.current.draft.name).toBe("Half");
  act(() => second.result.current.forget());
  await waitFor(() => expect(kept).toBeUndefined());
});

test("what somebody else saved meanwhile is noticed, also after a reload, and joined", async () => {
  const saved = { name: "A", severity: "warning" };
  const theirs = { name: "A", severity: "critical" };
  const first = renderHook(({ start }) => useStoredDraft("rule:a", start, of), {
    initialProps: { start: saved },
  });
  act(() => first.result.current.change({ name: "B" }));
  expect(first.result.current.theirs).toBeUndefined();
  first.rerender({ start: theirs });
  expect(first.result.current.theirs).toEqual(theirs);
  first.unmount();

  const { result } = renderHook(() => useStoredDraft("rule:a", theirs, of));
  expect(result.current.draft).toEqual({ name: "B", severity: "warning" });
  expect(result.current.theirs).toEqual(theirs);
  act(() => result.current.keep());
  expect(result.current.draft).toEqual({ name: "B", severity: "critical" });
  expect(result.current.theirs).toBeUndefined();
});

test("a form in which nothing was typed follows what is saved", () => {
  const { result, rerender } = renderHook(({ start }) => useStoredDraft("rule:a", start, of), {
    initialProps: { start },
  });
  rerender({ start: { name: "Renamed" } });
  expect(result.current.draft.name).toBe("Renamed");
  expect(result.current.theirs).toBeUndefined();
});

test("saving in one tab leaves what is typed in another", () => {
  const { result } = renderHook(() => useStoredDraft("rule:a", start, of));
  act(() => result.current.change({ name: "Here" }));
  // Simulates the storage event from another tab.
  localStorage.removeItem("wk-draft:rule:a");
  act(
    () => void window.dispatchEvent(new StorageEvent("storage", { key: "wk-draft:rule:a", newValue: null })),
  );
  expect(localStorage.getItem("wk-draft:rule:a")).toContain("Here");
});

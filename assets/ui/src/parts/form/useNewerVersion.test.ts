import { act, renderHook } from "@testing-library/react";
import { expect, it } from "vitest";
import { useNewerVersion } from "./useNewerVersion";

it("labels that two people change at once keep both changes", () => {
  const saved = (revision: string, labels: object) => ({ revision, labels, spec: { title: "DB" } });
  const written = (labels: Record<string, string>) => ({
    kind: "host",
    name: "db-1",
    labels,
    spec: { title: "DB" },
  });
  const first = { existing: saved("1", { role: "db" }), document: written({ role: "db" }) };
  const { result, rerender } = renderHook(({ existing, document }) => useNewerVersion(existing, document), {
    initialProps: first,
  });
  rerender({
    existing: saved("2", { role: "db", rack: "7" }),
    document: written({ role: "db", owner: "li" }),
  });
  expect(result.current.document.labels).toEqual({ role: "db", owner: "li", rack: "7" });
  expect(result.current.different).toEqual([{ name: "labels.rack", there: "7", here: undefined }]);
  act(() => result.current.keep());
  expect(result.current.different).toEqual([]);
});

it("a concurrent save by another user is not silently overwritten", () => {
  const written = { kind: "settings", name: "default", spec: { daily_summary: { receiver: "web" } } };
  const other = { revision: "1", spec: { daily_summary: { receiver: "db" }, time_zone: "UTC" } };
  const { result, rerender } = renderHook(({ existing }) => useNewerVersion(existing, written), {
    initialProps: { existing: undefined as typeof other | undefined },
  });
  expect(result.current.different).toEqual([]);
  rerender({ existing: other });
  expect(result.current.different.map(({ name }) => name)).toEqual(["daily_summary", "time_zone"]);
  expect(result.current.document.spec).toEqual({ daily_summary: { receiver: "db" }, time_zone: "UTC" });
});

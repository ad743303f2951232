import { expect, it } from "vitest";
import type { StorageState } from "../../api/types";
import { worst } from "./storageWord";

const compact = { node: "a", halted: false, runs: 1, made: 0, waiting: 0, error: "" };
const store = { node: "a", blocks: 7, left_out: 0, error: "" };
const well: StorageState = {
  type: "s3",
  place: "s3/metrics",
  uploads: [],
  stores: [store],
  compact,
  nodes: [],
  local_only: [],
};

it("says how the worst program does", () => {
  expect(worst(well)).toBe("good");
  expect(worst({ ...well, compact: null })).toBe("good");
  expect(worst({ ...well, compact: null, stores: [] })).toBe("idle");
  expect(worst({ ...well, stores: [store, { ...store, error: "no such bucket" }] })).toBe("bad");
  const full = { node: "b", state: "full" as const, free: 0, pieces: 1, waiting: 0, error: "" };
  expect(worst({ ...well, nodes: [full] })).toBe("bad");
  expect(worst({ ...well, compact: { ...compact, halted: true, error: "overlaps" } })).toBe("halted");
});

import { expect, it } from "vitest";
import type { Schemas } from "../../api/types";
import { groupsOf } from "./rows";

const project = (
  name: string,
  observed_seconds: number,
  down_seconds: number,
): Schemas["ProjectAvailability"] => ({
  project: name,
  monitors: 1,
  observed_seconds,
  down_seconds,
  maintenance_seconds: 0,
  day: [],
});

it("a group weighs its projects by the time for which they were observed", () => {
  const [group] = groupsOf(
    [project("old", 604_560, 0), project("new", 240, 180), project("idle", 0, 0)],
    [],
    "owner",
  );
  expect(group?.availability).toBeCloseTo(1 - 180 / 604_800, 9);
  expect(group?.projects.map((it) => it.availability)).toEqual([1, 0.25, undefined]);
});

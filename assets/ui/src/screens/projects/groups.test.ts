import { expect, it } from "vitest";
import type { ProjectHealth } from "../../api/types";
import { groupsOf } from "./groups";

it("a group has the state of its worst project, and owners of the same name stay apart", () => {
  const project = (state: string, name?: string) =>
    ({ state, owner: name ? { name, title: "Li Na" } : null }) as ProjectHealth;
  const all = [project("ok"), project("ok", "li"), project("critical", "li-2"), project("ok", "li-2")];
  const groups = groupsOf(all, "owner").map((it) => `${it.name}:${it.state}:${it.projects.length}`);
  expect(groups).toEqual(["li-2:critical:2", "li:ok:1", ":ok:1"]);
});

/** Groups projects by department or owner. */
import type { ProjectHealth, ProjectState } from "../../api/types";
import { type ProjectGrouping, projectStates } from "./tabs";
import { nameOf } from "./words";

export interface ProjectGroup {
  /** Empty for the projects without a department or owner. */
  name: string;
  title: string;
  /** That of its worst project. */
  state: ProjectState;
  projects: ProjectHealth[];
}

const rank = ({ state }: { state: ProjectState }) => projectStates.indexOf(state);

export const hasProblem = ({ state }: ProjectHealth) => state === "critical" || state === "warning";

/** The worst group first. Projects keep their order. */
export function groupsOf(projects: readonly ProjectHealth[], by: ProjectGrouping): ProjectGroup[] {
  const groups = new Map<string, ProjectGroup>();
  for (const project of projects) {
    const name = project[by]?.name ?? "";
    const group: ProjectGroup = groups.get(name) ?? {
      name,
      title: nameOf(project[by]),
      state: "ok",
      projects: [],
    };
    if (rank(project) < rank(group)) group.state = project.state;
    group.projects.push(project);
    groups.set(name, group);
  }
  return [...groups.values()].sort(
    (a, b) => rank(a) - rank(b) || Number(!a.name) - Number(!b.name) || a.title.localeCompare(b.title),
  );
}

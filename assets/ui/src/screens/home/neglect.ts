/** Finds the projects that need attention: unhealthy or neglected ones. */
import type { Overview, ProjectHealth } from "../../api/types";

/** The list's length for each kind. */
const MOST = 8;

export function neglectedOf(projects: readonly ProjectHealth[]) {
  const most = (count: (project: ProjectHealth) => number) =>
    projects
      .filter((project) => count(project) > 0)
      .sort((a, b) => count(b) - count(a))
      .slice(0, MOST);
  return {
    // In the server's order, worst first, even if people were notified: this must not contradict the table next to it.
    unwell: projects.filter(({ state }) => state !== "ok").slice(0, MOST),
    failed: most(({ notifications }) => notifications.failed),
    untoldRules: most(({ rules }) => rules.untold),
    ownerless: most(({ owner, team }) => (owner || team ? 0 : 1)),
  };
}

export function isNeglected({ untold, elsewhere, items }: Overview): boolean {
  const lists = Object.values(neglectedOf(items));
  return untold.length + elsewhere.critical > 0 || lists.some((list) => list.length > 0);
}

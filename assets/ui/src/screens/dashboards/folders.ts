/** Groups dashboards into folders: one per project, then shared, then built-in. */
import type { DashboardLine } from "../../api/dashboards";

export interface Folder {
  /** Name of a project, or one of the two below. */
  folder: string;
  lines: DashboardLine[];
}

/** Not a valid project name. */
export const SHARED = "";
export const BUILT_IN = "/built-in";

export function foldersOf(lines: readonly DashboardLine[]): Folder[] {
  const folders = new Map<string, DashboardLine[]>();
  for (const line of lines) {
    const folder = line.built_in ? BUILT_IN : line.project;
    folders.set(folder, [...(folders.get(folder) ?? []), line]);
  }
  const rank = (folder: string) => [SHARED, BUILT_IN].indexOf(folder);
  return [...folders]
    .map(([folder, lines]) => ({ folder, lines }))
    .sort((a, b) => rank(a.folder) - rank(b.folder) || a.folder.localeCompare(b.folder));
}

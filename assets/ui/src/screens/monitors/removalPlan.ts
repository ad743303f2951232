/** The plan of a removal, as its review shows it. */
import { get } from "../../api/http";
import type { Monitor } from "../../api/monitors";
import type { Plan } from "../../api/types";

type Removed = Pick<Monitor, "id" | "project" | "labels">;

/** Leaves out who would be notified of the removed monitors, since they raise no more alerts. */
export async function removalPlan(plan: Plan, removed: Removed[]): Promise<Plan> {
  const isAbout = (matchers: string[], { labels }: Removed) =>
    matchers.includes(`instance=${JSON.stringify(labels.instance)}`);
  const named = removed.filter((it) => plan.notified.some(({ matchers }) => isAbout(matchers, it)));
  const isShared = await Promise.all(named.map((it) => mayHaveSurvivor(it, removed)));
  const gone = named.filter((_, at) => !isShared[at]);
  const notified = plan.notified.filter(({ projects, matchers }) =>
    projects.some((project) => !gone.some((it) => it.project === project && isAbout(matchers, it))),
  );
  return { ...plan, notified };
}

/** A line's matchers do not tell duplicates apart, and the one that stays may lose recipients. */
async function mayHaveSurvivor({ labels }: Removed, removed: Removed[]): Promise<boolean> {
  const page = await get("/api/v1/monitors", { params: { q: labels.instance } }).catch(() => undefined);
  if (!page || page.total > page.items.length) return true;
  const others = page.items.filter(({ id }) => !removed.some((it) => it.id === id));
  const names = ["project", "instance", "exporter"];
  return others.some((it) => names.every((name) => it.labels[name] === labels[name]));
}

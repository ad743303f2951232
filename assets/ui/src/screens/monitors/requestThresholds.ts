/** The thresholds that hold an application's choices about its requests. */
import type { Change } from "../../api/changes";
import type { Monitor, Requests } from "../../api/monitors";
import { writeMatcher } from "../../parts/matchers";
import { nameOf } from "../thresholds/draft";

/** Neither is the name of a metric. */
export const AUTOMATIC = "";
export const NONE = "-";
/** In ten minutes, as in the rule. */
const USUAL_REQUESTS = 20;

type Subject = Pick<Monitor, "id" | "title" | "project">;
type Choices = Pick<Requests, "metric" | "metrics" | "ignoring" | "stopping">;

export function chosenMetric({ metric, ignoring }: Choices): string {
  return ignoring ? (metric ?? NONE) : AUTOMATIC;
}

/** A counter is chosen by switching off the others. */
export function chooseMetric(monitor: Subject, { metrics, ignoring }: Choices, chosen: string): Change[] {
  if (chosen === AUTOMATIC)
    return ignoring?.name ? [{ kind: "threshold", name: ignoring.name, delete: true }] : [];
  const value = metrics.filter((it) => it !== chosen).join("|");
  const matchers = [writeMatcher({ name: "source", op: "=~", value })];
  return [threshold(monitor, "RequestsFail", ignoring?.name, { matchers, never: true })];
}

export function switchStopAlert(monitor: Subject, { stopping }: Choices, isOn: boolean): Change[] {
  return [
    threshold(monitor, "RequestsStopped", stopping?.name, isOn ? { value: USUAL_REQUESTS } : { never: true }),
  ];
}

function threshold(
  { id, title, project }: Subject,
  alert: string,
  name: string | null | undefined,
  fields: object,
): Change {
  return {
    kind: "threshold",
    name: name ?? nameOf(alert, [alert, id, "requests"]),
    spec: { title: `${alert}: ${title}`, ...(project ? { project } : {}), alert, monitors: [id], ...fields },
  };
}

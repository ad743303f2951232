/** How an alert is named wherever it is shown. */
import type { Alert } from "../api/types";
import { withSubject } from "./subjectOf";

/** Its monitor's sentence with the rule's name below, or else the rule's name with the summary below. */
export function alertText(alert: Pick<Alert, "name" | "title" | "annotations" | "labels" | "monitor">) {
  if (alert.title) return { title: alert.title, detail: alert.name };
  const { summary, message = "" } = alert.annotations;
  return { title: alert.name, detail: withSubject(summary || message, alert) };
}

/** Its first failed check. */
export const alertSince = (alert: Pick<Alert, "starts_at" | "failing_since">) =>
  alert.failing_since ?? alert.starts_at;

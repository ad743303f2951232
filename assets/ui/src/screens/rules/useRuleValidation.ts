/** Validates, previews and routes a draft on the server while it is typed. */

import { useDebouncedValue } from "@mantine/hooks";
import { type UseQueryResult, useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { type AudienceRequest, checked, preview } from "../../api/rules";
import type { FieldError, Labels, Preview, PreviewRange } from "../../api/types";
import { thresholdLast } from "../../parts/threshold";
import { type Field, type RuleDraft, ruleOf } from "./draft";

/** The debounce; with the request, the total stays well under half a second. */
const PAUSE_MS = 250;

export interface RuleValidation {
  preview: UseQueryResult<Preview>;
  /** Faults by the field of the form they belong to. */
  places: Partial<Record<Field, FieldError[]>>;
  /** Faults of single annotations, by their names. */
  annotations: Record<string, string>;
  warnings: FieldError[];
  /** What decides who is notified. */
  routed: AudienceRequest;
  /** The series that is furthest over the threshold now. */
  worst: { labels: Labels; value: number | null } | undefined;
}

export function useRuleValidation(draft: RuleDraft, range: PreviewRange): RuleValidation {
  const [settled] = useDebouncedValue(draft, PAUSE_MS);
  const alerting = settled.kind === "alert";
  const { project, expr } = settled;
  const tried = {
    project,
    expr: alerting ? thresholdLast(expr) : expr,
    for: alerting ? settled.for : "",
    keep_firing_for: alerting ? settled.keep : "",
    range,
  };
  const query = useQuery(preview(tried));
  const check = useQuery(checked(project, { ...ruleOf(settled), ...named(settled) }));
  // Ignores the result for an earlier expression.
  const current = settled.expr === draft.expr ? check.data : undefined;
  const worst = useMemo(() => worstOf(query.data), [query.data]);
  const { group, name } = settled;
  return {
    preview: query,
    ...placesOf(current?.errors ?? []),
    warnings: current?.warnings ?? [],
    routed: { project, group, alert: name.trim(), expr, labels: ruleOf(settled).labels ?? {} },
    worst,
  };
}

/** The server requires a name; a missing one is reported elsewhere. */
function named(draft: RuleDraft): { alert: string } | { record: string } {
  const name = draft.name.trim();
  return draft.kind === "alert" ? { alert: name || "Unnamed" } : { record: name || "unnamed" };
}

const fields: Record<string, Field> = {
  alert: "name",
  record: "name",
  expr: "expr",
  for: "for",
  keep_firing_for: "keep",
  labels: "labels",
  annotations: "annotations",
  project: "project",
};
const own = ["summary", "description", "runbook_url"];

/** Paths may start with the rule's position: `rules/0/expr`. Errors without a matching field go to the expression. */
export function placesOf(errors: readonly FieldError[]): Pick<RuleValidation, "places" | "annotations"> {
  const places: RuleValidation["places"] = {};
  const annotations: RuleValidation["annotations"] = {};
  for (const error of errors) {
    const parts = error.path.split("/");
    const at = parts.findIndex((part) => part in fields);
    const field = fields[parts[at] ?? ""] ?? "expr";
    const name = parts[at + 1] ?? "";
    if (field === "annotations" && own.includes(name)) {
      annotations[name] = error.message;
    } else {
      places[field] = [...(places[field] ?? []), error];
    }
  }
  return { places, annotations };
}

function worstOf(tried: Preview | undefined): RuleValidation["worst"] {
  const low = tried?.threshold?.op.startsWith("<") ?? false;
  const last = (tried?.series ?? []).map(({ labels, values }) => ({
    labels,
    value: values.at(-1)?.[1] ?? null,
  }));
  const size = (value: number | null) => (value === null ? Number.NEGATIVE_INFINITY : low ? -value : value);
  return last.sort((a, b) => size(b.value) - size(a.value))[0];
}
